-- Raft refuses an argument that it would ignore, and a state that is stored elsewhere.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

-- How many arguments each function takes.
local FUNCTIONS = { start = 1, version = 0 }
local METHODS = { change = 1, read = 0, leader_id = 0, is_leader = 0, on_leader = 1, time = 0,
  schedule = 3, cancel = 1 }

local function assert_refusal(where, call, count)
  assert.error_matches(function() call(table.unpack({ [count + 1] = 7 }, 1, count + 1)) end,
    where .. ": expected no further argument", nil, true)
end

it("each function of hearsay.raft refuses an argument too many", function()
  local raft = bench.host():require("hearsay.raft")
  for name, count in pairs(FUNCTIONS) do
    assert_refusal("raft." .. name, raft[name], count)
  end
end)

it("raft.map.new refuses any argument", function()
  assert.error_matches(function() bench.host():require("hearsay.raft.map").new({ 1 }) end,
    "map.new: expected")
end)

it("each method of a group refuses an argument too many", function()
  local _, server = bench.follower()
  for name, count in pairs(METHODS) do
    assert_refusal("group:" .. name, function(...) server[name](server, ...) end, count)
  end
end)

it("raft.start refuses a state that durable.keep stores", function()
  local host = bench.host()
  local state = host:require("hearsay.raft.map").new()
  host:require("hearsay.crdt.replica").note_owner(state, "durable.keep")
  assert.error_matches(function()
    host:require("hearsay.raft").start({ state = state, apply = print })
  end, "Raft stores its state itself")
end)
