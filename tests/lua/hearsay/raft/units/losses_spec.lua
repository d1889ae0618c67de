-- The search for values of a snapshot that a state lacks.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

local function lines_of(parts, place)
  return function()
    place = place + 1
    return place == 0 and "the header" or parts[place] and json.encode(parts[place])
  end
end

-- Begins a search with the parts of the snapshot and those of the state. Returns its call.
local function begin(host, stored, saved, goes_on)
  local log = { snapshots = { lines = function() return lines_of(stored, -1) end } }
  local state = { has_one_part = #stored == 1 and #saved == 1,
    lines = function() return lines_of(saved, 0) end }
  return host:call(host:require("hearsay.raft.guards.losses").find, log, state, nil,
    goes_on or function() return true end)
end

local function find(stored, saved)
  local host = bench.host()
  local call = begin(host, stored, saved)
  host:run(1.2)
  return call.result
end

local function fields(count)
  local all = {}
  for i = 1, count do
    all["k" .. i] = i
  end
  return all
end

describe("the search for a Raft state's losses", function()
  it("ends at once if no value is gone", function()
    assert.same({ has_lost = false }, begin(bench.host(), { { a = 1 } }, { { a = 1 } }).result)
  end)

  it("ignores empty tables, and where a list is split into parts", function()
    assert.same({ has_lost = false }, find({ { a = 1, b = {} } }, { { a = 1, c = {} } }))
    assert.same({ has_lost = false }, find({ { 1, 2, 3 } }, { { 1 }, { 2, 3 } }))
  end)

  it("names the first field that has lost a value", function()
    assert.same({ has_lost = true, field = "k1" },
      find({ fields(20), { 1 }, { { 1 } }, { { { 1 } } } }, { {} }))
  end)

  it("lists the added values in order, unless they are too many for a record", function()
    local added = find({ {} }, { fields(1000) }).added
    assert.equal(1000, #added)
    for i = 2, #added do
      assert(added[i - 1] < added[i])
    end
    assert.is_nil(find({ {} }, { fields(1001) }).added)
  end)

  it("restarts the watchdog for each value that it visits or lists", function()
    local function slices_for(count)
      local host, slices = bench.host(), 0
      function host.calls.next_slice() slices = slices + 1 end
      begin(host, { {} }, { fields(count) })
      return slices
    end
    local VISIT, HASH, LIST = 1, 1, 1
    assert.equal(VISIT + HASH + LIST, slices_for(3) - slices_for(2))
  end)

  it("gives up if a snapshot has replaced the state during its wait", function()
    local host = bench.host()
    host.expects_errors = true
    begin(host, { { a = 1 } }, { {} }, function() return false end)
    host:run(1.2)
    assert.matches("a snapshot has replaced the state", host.errors[1])
  end)
end)
