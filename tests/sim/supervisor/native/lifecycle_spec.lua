-- #full
-- How the programs of a server end: SIGTERM, resets of their connections, and exits of their own.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"

describe("a server", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)
  local ECHO = "operations = { echo = function(_, request) return { echo = request.echo } end }"

  local function write(fields)
    sh:write("mine.lua", ('require "sim.server"\nreturn { workload = "echo", %s, %s }')
      :format(fields, ECHO))
  end

  -- Each node runs a shell script as a child of the shell that the supervisor starts.
  local function write_script(script, more)
    write(("files = { ['run.sh'] = %q }, programs = { 'sh run.sh; echo over' }, %s"):format(script,
      more or "nodes = { 1 }"))
  end

  local function test(options)
    local results, log = sh.test("mine.lua --time-limit 5 --rate 2 " .. options)
    return results["verdict-record"], log, results
  end

  local function screen(options)
    return (sh.sim("test mine.lua --rate 2 " .. options).out:gsub("%s+", " "))
  end

  describe("under term", function()
    it("gets SIGTERM itself, may clean up and exit, and restarts when the fault ends", function()
      write_script("trap 'sleep 0.3; echo bye; exit 3' TERM; echo start; sleep 1000 & wait")
      local verdict, log = test("--faults term@1-3")
      assert.same({ "VALID", 1 }, { verdict.mark, verdict.faults[1].effects })
      assert.equal("start\nbye\nover\nstart\n", log)
    end)

    it("gets it after an exec too, in each program, and stays down despite restart", function()
      write("restart = true, programs = { 'echo a; exec sleep 1000', 'echo b; exec sleep 1000' }")
      local verdict, log = test("--faults term@1-3")
      assert.equal("VALID", verdict.mark)
      assert.same({ 2, 2 }, { select(2, log:gsub("a", "")), (select(2, log:gsub("b", ""))) })
    end)

    it("is killed when the grace period is over", function()
      write_script("trap '' TERM; while sleep 1; do echo alive; done")
      assert.matches("got SIGTERM, and had to be killed",
        screen("--time-limit 30 --faults term@0-30 --verbose"))
      local seconds = select(2, sh:read("store/latest/node-logs/n0.log"):gsub("alive", ""))
      assert.is_true(seconds >= 10 and seconds <= 14, seconds)
    end)

    it("fails by a segmentation fault while it shuts down", function()
      write("programs = { [[trap 'kill -SEGV $$' TERM; exec sh -c \"trap 'kill -SEGV \\$\\$' TERM; "
        .. "sleep 1000 & wait\"]] }")
      local verdict = test("--faults term@1-3")
      assert.same({ "INVALID", "exited" }, { verdict.mark, verdict.kind })
    end)

    it("is the only one of its cluster that is down in a rolling restart", function()
      write_script("exec sleep 1000", "nodes = { 3 }")
      local verdict = test("--time-limit 8 --faults rolling-term@1-8")
      assert.same({ "VALID", 3 }, { verdict.mark, verdict.faults[1].effects })
      local absences = require("hearsay.json").decode(sh:read("store/latest/run.json"))
        .faults[1].absences
      assert.same({ "n0", "n1", "n2" }, lists.map(absences, function(one) return one.node end))
      assert.is_true(absences[1].to_us < absences[2].from_us)
    end)
  end)

  it("loses a reply to a reset, after it has done the request", function()
    sh:write("pair.py", [[
import socket, sys, time
if sys.argv[1] == "db":
    listener = socket.create_server((sys.argv[2], 8000))
    while True:
        connection = listener.accept()[0]
        try:
            while request := connection.recv(9):
                print("did", request.decode(), flush=True)
                connection.send(b"ok")
        except OSError as error:
            print(type(error).__name__, flush=True)
connection = socket.create_connection(("db", 8000))
for number in range(1000):
    time.sleep(0.5)
    try:
        connection.send(b"%d" % number)
        connection.recv(9)
    except OSError as error:
        print(type(error).__name__, number, flush=True)
        time.sleep(1000)
]])
    write(([[roles = { { name = "app", programs = { "%s -S {dir}/pair.py app" } },
      { name = "db", clients = false, programs = { "%s -S {dir}/pair.py db {ip}" } } }]])
      :format(lab.python, lab.python))
    for _, role in ipairs({ "db", "app" }) do
      local verdict, log = test("--latency 5 --faults reset:" .. role .. "@1-2")
      assert.equal(1, verdict.faults[1].effects)
      local number = assert(log:match("ConnectionResetError (%d+)\n$"), log)
      assert.matches("did " .. number .. "\nConnectionResetError\n$",
        sh:read("store/latest/node-logs/n1.log"))
    end
  end)

  it("is the only program that can have these faults", function()
    for _, fault in ipairs({ "term", "rolling-term", "reset" }) do
      local ran = sh.sim(("test --virtual-time --nemesis %s %s"):format(fault, lab.quirks("")))
      assert.equal(254, ran.status)
      assert.matches("only for the nodes of a server file", ran.err)
    end
  end)
end)
