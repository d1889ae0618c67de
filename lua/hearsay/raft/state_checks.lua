-- Decides when a leader appends an entry at which all servers add their whole state to their
-- checksums. It does so only after their results have differed: see hearsay.raft.checksums.
--
-- A check stops each server while its state is encoded. So checks are rare, and there are none of a
-- large state.

local node = require "hearsay"

local MAX_STATE = 4 << 20 -- bytes of the last snapshot
local MIN_PAUSE, BYTES_A_SECOND = 1, 100000 -- between two checks

---@class raft.StateChecks
---@field index integer The index of the last check.
---@field at number The last check was appended at this time.
---@field is_wanted boolean Results have differed since that check.
local StateChecks = {}
StateChecks.__index = StateChecks

local state_checks = {}

---@return raft.StateChecks
function state_checks.new()
  return setmetatable({ index = 0, at = -math.huge, is_wanted = false }, StateChecks)
end

--- Notes that a follower has other results in a range.
---@param range raft.Range
function StateChecks:want(range)
  self.is_wanted = self.is_wanted or range[2] > self.index
end

--- Whether the next entry of a log is to be a check. If so, it counts as appended.
---@param log raft.Log
---@return boolean
function StateChecks:take(log)
  local bytes = log.snapshot.size
  local is_due = self.is_wanted and bytes <= MAX_STATE
    and node.now() - self.at >= math.max(MIN_PAUSE, bytes / BYTES_A_SECOND)
  if is_due then
    self.index, self.at, self.is_wanted = log:last() + 1, node.now(), false
  end
  return is_due
end

return state_checks
