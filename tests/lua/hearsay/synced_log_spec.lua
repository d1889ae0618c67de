local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local sh = shell.open(teardown)

-- Returns a node with a slow disk, and a function that calls a method of its logs.
local function start(options)
  local nodes = testing.start(sh:write("node.lua", [[
    local logs = require("hearsay.synced_log").new(]] .. options .. [[)
    require("hearsay").on("call", function(msg)
      return { type = "call_ok", result = logs[msg.body.name](logs, table.unpack(msg.body.args)) }
    end)]]), { nodes = 1, sync_time = 500, strict = true })
  return nodes, function(name, ...)
    return assert(nodes:ask("n0", { type = "call", name = name, args = { ... } })).result
  end
end

describe("a synced log", function()
  it("names the script's line for a wrong argument", function()
    local nodes = start("{}")
    nodes.is_strict = false
    for name, args in pairs({ append = { 5, 1 }, commit = { "k", -1 }, read = {}, committed = {} })
    do
      local _, err = nodes:ask("n0", { type = "call", name = name, args = args })
      assert.matches("node.lua:3: logs:" .. name .. ": expected", err.text)
    end
  end)

  it("hides changes until they are on disk, and keeps them in a restart", function()
    local nodes, call = start("{ file = 'a.log' }")
    assert.equal(0, call("append", "k", "old"))
    nodes:restart("n0")
    for name, value in pairs({ append = "new", commit = 0 }) do
      assert.is_nil((nodes:ask("n0", { type = "call", name = name, args = { "k", value } }, 0.01)))
    end
    assert.same({ { 0, "old" } }, call("read", "k"))
    assert.is_nil(call("committed", "k"))
    nodes:run(3)
    for _ = 1, 2 do
      assert.same({ { 0, "old" }, { 1, "new" } }, call("read", "k"))
      assert.equal(0, call("committed", "k"))
      nodes:restart("n0")
    end
  end)

  it("works without a file, with bounds for reads and with `keep`", function()
    local _, call = start("{ keep = 1 }")
    for i = 0, 3 do
      assert.equal(i, call("append", "k", i))
    end
    assert.same({ { 1, 1 } }, call("read", "k", 1, 9, 2))
    call("commit", "k", 2)
    call("commit", "k", 1)
    assert.equal(2, call("committed", "k"))
    assert.same({ { 2, 2 }, { 3, 3 } }, call("read", "k"))
  end)

  it("says that its file is not open before init", function()
    assert.error_matches(function() start("{ file = 'a.log' }):read('k'") end, "opens at init")
  end)
end)
