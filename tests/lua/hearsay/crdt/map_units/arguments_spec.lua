-- A map refuses an argument that it would ignore.

local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")

-- How many arguments each method takes.
local METHODS = { get = 1, has = 2, put = 3, increment = 3, add = 3, discard = 2, renew = 2,
  keys = 1, value = 0, on_change = 1, state = 0, merge = 1 }

local function assert_refusal(where, call, count)
  assert.error_matches(function() call(table.unpack({ [count + 1] = 7 }, 1, count + 1)) end,
    where .. ": expected no further argument", nil, true)
end

it("a map's constructor and methods refuse an argument too many", function()
  local map = lab.start().map
  assert_refusal("map.new", lab.module("map").new, 1)
  for name, count in pairs(METHODS) do
    assert_refusal("map:" .. name, function(...) map[name](map, ...) end, count)
  end
end)
