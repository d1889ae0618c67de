-- #full
-- What the machine around the supervisor forbids or lacks, and what a run leaves on it.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("the supervisor", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  sh:write("idle.lua", [[
    require "sim.server"
    return { workload = "echo", nodes = { 1, 2, 30 }, programs = { "sleep 1000" },
      operations = { echo = function(_, request) return { echo = request.echo } end } }]])
  local IDLE = "idle.lua --time-limit 1 --no-report"

  describe("under a filter of the host that has a listener", function()
    setup(function()
      assert(lab.can(("cc -o %s %s"):format(sh:path("listener"), sh:path("listener.c"))))
    end)

    it("refuses a server, and names the call and the remedy", function()
      for _, name in ipairs({ "bind", "listen" }) do
        local ran = sh.sim("test " .. IDLE, "./listener " .. lab.call_number(name))
        assert.same({ 255, "" }, { ran.status, ran.out })
        assert.matches("seccomp filter of this system takes the call " .. name
          .. " .*WSL2, set networkingMode=nat", ran.err)
      end
    end)

    it("runs a program that is no server", function()
      assert.is_true(sh.test(lab.quirks(""), "./listener " .. lab.call_number("bind"))["valid?"])
    end)

    it("runs a server if the filter takes another call", function()
      assert.equal(0, sh.sim("test " .. IDLE, "./listener " .. lab.call_number("reboot")).status)
    end)
  end)

  it("cannot judge more nodes than there are descriptors for", function()
    local results = sh.test(IDLE .. " --node-count 30", "ulimit -n 64;")
    assert.matches("Too many open files; raise the limit with ulimit %-n", results["cannot-judge"])
    assert.equal(2, sh.sim("test --node-count 30 " .. IDLE, "ulimit -n 64;").status)
  end)

  it("is reaped by the simulator, so that time(1) counts it", function()
    sh:write("adopt.py", [[
import ctypes, os, subprocess, sys
PR_SET_CHILD_SUBREAPER = 36
ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
status = subprocess.call(sys.argv[1:], stdout=subprocess.DEVNULL)
try:
    print(status, "orphan", os.wait()[0])
except ChildProcessError:
    print(status, "no orphan")
]])
    for _, command in ipairs({ "test --node-count 2 " .. IDLE,
      "explore --seeds 2 --threads 2 " .. lab.quirks("daemon") }) do
      assert.equal("0 no orphan\n", sh.sim(command, lab.python .. " adopt.py").out, command)
    end
  end)

  it("is allowed in the container of the GitHub workflow", function()
    assert.matches("options: %-%-privileged", -- which also lifts the seccomp filter
      shell.read(".github/workflows/test.yml"))
  end)
end)
