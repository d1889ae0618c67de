--- Dates the writes to registers by the wall clock, so that the later of two writes wins even if
--- its writer has not seen the earlier one.

local replica = require "hearsay.crdt.replica"

local TICKS_PER_SECOND = 100000
-- Times count from 2024-01-01 UTC. That keeps them within the 14 digits that lua-cjson preserves.
local EPOCH = 1704067200

local last = 0

--- Returns the minimum time for the stamp of a write that happens now. The results grow with each
--- call, even if the wall clock stands still or goes back. Before init and in plain Lua the result
--- is 0, so that the stamps are pure Lamport stamps.
---@return integer
return function()
  if not replica.is_in_node() then
    return 0
  end
  local seconds = package.loaded.hearsay.wall_time() - EPOCH
  last = math.max(last + 1, math.floor(seconds * TICKS_PER_SECOND))
  return last
end
