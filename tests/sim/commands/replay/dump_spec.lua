-- #full
-- ./sim replay --dump for scripts. tests/sim/supervisor/native and tests/sim/supervisor/servers
-- have programs and servers.

local shell = dofile("tests/helpers/shell.lua")
local unchanged = dofile("tests/helpers/unchanged.lua")

local SCRIPT = [[
local log = require "hearsay.log"
local node = require "hearsay"
local records, total = nil, { echoes = 0 }
node.on_init(function() records = assert(log.open("records")) end)
local function linger(text, nested)
  node.sleep(0.5)
  return text .. nested.list[3]
end
node.on("echo", function(msg)
  total.echoes = total.echoes + 1
  records:append("k", msg.body.echo)
  records:sync()
  local nested = { list = { 1.5, true, "" } }
  local echo = linger(msg.body.echo, nested)
  if echo == "bad" then
    error("a bug")
  end
  node.log(collectgarbage("count"), tostring({}))
  return { type = "echo_ok", echo = echo }
end)
]]

describe("./sim replay --dump", function()
  local sh = shell.open(teardown)
  local RUN = [[mine.lua --node-count 1 --time-limit 4 --load '[ [1,0,"echo","a\nb"], ]]
    .. [[ [2,0,"echo","bad"], [3,0,"echo","late"] ]' ]]
  sh:write("mine.lua", SCRIPT)

  local function sim(arguments)
    return sh:run(sh.root .. "/sim " .. arguments, { cwd = sh.folder })
  end

  it("has each task's stack and variables, and nothing from after --until", function()
    local ran = sim("replay " .. RUN .. "--until 1.2 --dump early")
    assert.equal(0, ran.status, ran.err)
    assert.matches("^early holds the state of the run at 1.200 s.*same fingerprint", ran.out)
    assert.matches('^task 1, which handles a message\n.*mine.lua:6: in linger\n'
      .. '    local text = "a\\x0Ab"\n    local nested = {list = {1.5, true, ""}}\n'
      .. '.*mine.lua:14: .*    upvalue total = {echoes = 1}\n', sh:read("early/n0/tasks.txt"))
    assert.matches("^waiting handlers: 1\n.*mine.lua:", sh:read("early/n0/node.txt"))
    assert.matches("asks n0: echo[^\n]*\n$", sh:read("early/steps.txt"))
    local file = sh:read("early/n0/files/" .. sh:run("ls " .. sh:path("early/n0/files")).out
      :match("records%S*"))
    assert.is_true(file:find("a\\nb", 1, true) and not file:find("bad"))
  end)

  it("has the calls to the disk, with their results", function()
    sim("replay " .. RUN .. "--faults disk-error=write:n0@1.9-2.1 --until 2.05 --dump disk")
    assert.matches("1.000%d+  write records%S*, %d+ bytes at %d+: ok\n.*sync records%S* begins\n"
      .. ".*sync records%S*: ok\n.*1.900000  %-%- disk%-error begins.*write records[^\n]*: EIO\n",
      sh:read("disk/n0/disk.txt"))
  end)

  it("has the task that raised an error", function()
    sim("test " .. RUN)
    local ran = sim("replay store/latest --dump dump")
    assert.equal(0, ran.status, ran.err)
    assert.matches('the latest error\n.*mine.lua:16: .*local echo = "bad"',
      sh:read("dump/n0/tasks.txt"))
  end)

  it("is the last command after a shrunk run", function()
    local out = sim("test challenges/broadcast_3a.lua --node-count 2 --time-limit 1 --strict "
      .. [=[--load '[[0.1,0,"broadcast",7]]']=]).out
    local ran = sim(assert(out:match("To look inside the nodes:%s+%S*sim (replay .*)\n$"), out))
    assert.equal(0, ran.status, ran.err)
    assert.is_string(sh:read("store/latest/dump/n0/node.txt"))
    assert.not_matches("look inside", sim("test mine.lua --time-limit 1").out)
  end)

  it("stops at the read that shows a failure", function()
    sh:write("forgets.lua", [[local node = require "hearsay"
      node.on("write", function() return { type = "write_ok" } end)
      node.on("read", function() return { type = "read_ok", value = 9 } end)]])
    assert.matches("run at 2.000 s, when it fails",
      sim([[replay forgets.lua -w lin-kv --dump read ]]
      .. [[--node-count 1 --time-limit 5 --load '[ [1,0,"write",{"key":1,"value":2}], ]]
      .. [[ [2,0,"read",{"key":1}], [4,0,"write",{"key":1,"value":3}] ]']]).out)
  end)

  it("replaces nothing, and refuses a run that does not repeat", function()
    sh:run("mkdir " .. sh:path("taken"))
    sh:write("taken/steps.txt", "mine")
    for arguments, why in pairs({ ["--dump taken"] = "taken exists", ["--dump mine.lua"] = "exists",
      ["--dump real --real-time"] = "virtual time", ["--until -1"] = "%-%-until" }) do
      local ran = sim("replay " .. RUN .. arguments)
      assert.equal(254, ran.status)
      assert.matches(why, ran.err)
    end
    assert.equal("mine", sh:read("taken/steps.txt"))
    assert.equal(255, sim("replay " .. RUN .. "--dump mine.lua/below").status)
  end)

  it("does not change the run, not even the memory of a node", function()
    -- With these sanitizers addresses differ between any two runs: see core/base/arena.h.
    local build = os.getenv("HEARSAY_BUILD") or ""
    local has_malloc = build:find("address") or build:find("thread")
    local path = sh:write("same.lua", has_malloc and SCRIPT:gsub(", tostring%({}%)", "") or SCRIPT)
    unchanged(sh, { path, "--node-count", "2", "--time-limit", "4", "--rate", "20",
      "--concurrency", "8", "--faults", "kill:n0@1-2" }, 0.45)
  end)
end)
