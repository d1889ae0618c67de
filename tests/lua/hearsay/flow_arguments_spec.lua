-- The functions of hearsay.flow refuse an argument that they would ignore.

local fake_node = dofile("tests/lua/hearsay/fake_node.lua")

-- How many arguments each function takes.
local FUNCTIONS = { limit = 0, set_limit = 1, capacity = 0, can_carry = 1, new = 0 }
local METHODS = { fork = 0, rewind = 1, timeout = 1, is_silent = 1, room = 0, needs_answer = 0,
  stamp = 0, record = 2, confirm = 2 }

local function assert_refusal(where, call, count)
  assert.error_matches(function() call(table.unpack({ [count + 1] = 7 }, 1, count + 1)) end,
    where .. ": expected no further argument", nil, true)
end

it("each function of the module refuses an argument too many", function()
  local flow = fake_node().require "hearsay.flow"
  for name, count in pairs(FUNCTIONS) do
    assert_refusal("flow." .. name, flow[name], count)
  end
end)

it("each method of a flow refuses an argument too many", function()
  local peer = fake_node().require("hearsay.flow").new()
  for name, count in pairs(METHODS) do
    assert_refusal("flow:" .. name, function(...) peer[name](peer, ...) end, count)
  end
end)
