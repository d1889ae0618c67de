-- #slow
-- A limit of the simulator or of the machine is never the fault of the program.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")
local starvation = require "sim.diagnosis.starvation"

describe("a program that the supervisor refuses a call", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  local ENDS = sh:write("ends.py", 'import socket\nsocket.socket().bind(("127.0.0.1", 0))\n')
  local BIN = ("--bin '%s %s'"):format(lab.python, ENDS)

  local function sim(arguments)
    local ran = sh.sim(arguments, "LC_ALL=C.UTF-8")
    return ran.out:gsub("%s+", " "), ran.status
  end

  it("cannot be judged if it ends then", function()
    local ONE = " -w echo --node-count 1 --virtual-time " .. BIN
    for _, command in ipairs({ "test" .. ONE, "check", "explore --seeds 2" .. ONE,
      "challenge 1 --virtual-time " .. BIN }) do
      local text, status = sim(command)
      assert.equal(2, status, command)
      assert.matches("annot judge.*n0: it called bind on a network socket", text)
      assert.is_nil(text:find("✘") or text:find("INVALID"), text)
    end
    assert.equal(2, sh.sim("shrink" .. ONE).status)
  end)

  it("is told of the refusal that ended it, and not of an earlier one", function()
    local results = sh.test(lab.quirks("loopback io_uring leave"))
    assert.matches("^n0: it made the system call io_uring_setup", results["cannot-judge"])
  end)

  it("has no warning and no excuse for one that it survived at its start", function()
    assert.same({}, sh.test(lab.quirks("probe")).warnings)
    assert.is_false(sh.test(lab.quirks("probe after_input leave"))["valid?"])
  end)

  it("cannot be judged if it ends after it could not bind a TCP socket", function()
    assert.equal("unknown", sh.test(lab.quirks("loopback after_input leave"))["valid?"])
  end)

  it("cannot be judged if it ends after it found no server at its start", function()
    assert.equal("unknown", sh.test(lab.quirks("dial after_input leave"))["valid?"])
  end)

  it("is told so beside the verdict if it goes on", function()
    local text, status = sim("test --virtual-time " .. lab.quirks("probe after_input probe"))
    assert.equal(0, status)
    assert.matches("✔ VALID.*Simulator limit: n0: it called bind on a network socket", text)
    assert.equal(1, select(2, text:gsub("network socket", "")))
  end)
end)

describe("a process that misses its init", function()
  -- Starts a command in a process group of its own, and returns what starvation.find says of it
  -- once it has a state of ps.
  local function evidence(command, state)
    local pid = shell.output(("bash -c 'set -m; %s >/dev/null 2>&1 & echo $!'"):format(command))
    finally(function() os.execute("kill " .. pid) end)
    os.execute(("until ps -o stat= -o args= -p %s | grep -q '^ *%s[^ ]*  *%s'; do :; done")
      :format(pid, state, command))
    return starvation.find({
      cluster = { failed = { node = "n1", error = { cause = { kind = "silent" } } } },
      world = { output = function() return { pid = tonumber(pid) } end },
    })
  end

  it("was starved if it still wants a processor and has had little of one", function()
    assert.matches("this machine is busy", evidence("yes", "R").text)
  end)

  it("was not if it sleeps", function()
    assert.is_nil(evidence("sleep 60", "S"))
  end)
end)
