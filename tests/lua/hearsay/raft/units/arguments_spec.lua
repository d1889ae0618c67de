-- Raft refuses a state that is stored elsewhere.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

it("raft.start refuses a state that durable.keep stores", function()
  local host = bench.host()
  local state = host:require("hearsay.dict").new()
  host:require("hearsay.durable.registry").note_owner(state, "durable.keep")
  assert.error_matches(function()
    host:require("hearsay.raft").start({ state = state, apply = print })
  end, "Raft stores its state itself")
end)
