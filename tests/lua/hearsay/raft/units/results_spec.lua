-- The tables that pass between the caller of `change` and the group.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

-- A lone server whose `apply` keeps each operation in a list, and returns that list.
local function keeper()
  local list = json.array()
  local host = bench.leader({ apply = function(item)
    table.insert(list, item)
    return list
  end }, { count = 1 })
  return host, list
end

describe("a change of a Raft group", function()
  it("shares no table with the caller's operation", function()
    local host, list = keeper()
    local item = { tags = { "a" } }
    host:change(item)
    item.tags[1] = "b"
    host:run(0.1)
    assert.same({ { tags = { "a" } } }, list)
  end)

  it("tells the host while `apply` runs, and makes a refusal in it a plain result", function()
    local roles, refusal = {}, require("hearsay.errors").new("abort")
    refusal.is_refusal = true
    local host = bench.leader({ apply = function()
      table.insert(roles, "runs")
      return nil, refusal
    end }, { count = 1 })
    function host.calls.set_role(role) table.insert(roles, role or "none") end
    local change = host:change(1)
    host:run(0.1)
    assert.same({ { "apply", "runs", "none" }, 14 },
      { roles, change.err.code, change.err.is_refusal })
  end)

  it("returns the result as it was at its entry, and not the state itself", function()
    local host, list = keeper()
    local first, second = host:change({ n = 1 }), host:change({ n = 2 })
    host:run(0.1)
    assert.same({ { n = 1 } }, first.result)
    second.result[1].n = 0
    assert.same({ { n = 1 }, { n = 2 } }, list)
  end)

  it("returns results that are not JSON, and keeps empty lists", function()
    local result = { list = json.array(), call = print }
    result.self = result
    local host = bench.leader({ apply = function() return result end }, { count = 1 })
    local call = host:change(1)
    host:run(0.1)
    assert.equal(call.result, call.result.self)
    assert.same({ "[]", print }, { json.encode(call.result.list), call.result.call })
  end)
end)
