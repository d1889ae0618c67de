--- Tracks the wall clocks of a map's nodes. A node estimates the error of its own wall clock by
--- comparing it with their median.
---
--- An even number of clocks has two medians, and either may be wrong. So we date a write by the
--- later median, and take the current time from the earlier one. If in doubt, entries thus live too
--- long and do not expire early.

local cluster = require "hearsay.internal.cluster"
local node = require "hearsay"

local PATIENCE = 1.5 -- seconds to wait for the other peers' clocks after the first one arrives
-- Peers send their wall-clock time in periodic messages (offers). A delayed offer, such as one that
-- was queued while this node was paused, makes the peer's clock appear to have jumped back. So we
-- accept a backward jump of more than MAX_FALL only if another offer confirms it at least PATIENCE
-- seconds later.
local MAX_FALL = 2 -- seconds

--- The wall clocks of the peers. Each is stored as an offset: the peer's wall clock minus our
--- node.now().
---@class hearsay.crdt.map.clocks.Clocks
---@field first_heard_at number
---@field votes table<string, number|false?> each peer's offset; false if its offers carry no time
---@field fell_at table<string, number?> by peer, the time when its clock first appeared to jump
---  back, until that jump is confirmed or disproved
---@field early? number the lower median of the offsets, once enough peers were heard
---@field late? number the upper median
local Clocks = {}
Clocks.__index = Clocks
Clocks.__hearsay_data = false

local map_clocks = {}

---@return hearsay.crdt.map.clocks.Clocks
function map_clocks.new()
  return setmetatable({ first_heard_at = math.huge, votes = {}, fell_at = {} }, Clocks)
end

--- Records the wall clock in a peer's offer.
---@param id string
---@param wall_ms integer? the peer's wall clock, if the offer has it
function Clocks:note(id, wall_ms)
  self.first_heard_at = math.min(self.first_heard_at, node.now())
  local vote, old = wall_ms ~= nil and wall_ms / 1000 - node.now(), self.votes[id]
  if vote and old and vote < old - MAX_FALL then
    self.fell_at[id] = self.fell_at[id] or node.now()
    if node.now() < self.fell_at[id] + PATIENCE then
      return
    end
  end
  self.votes[id], self.fell_at[id] = vote, nil
end

--- Recomputes the two medians of the clock offsets. It waits up to PATIENCE seconds for peers that
--- have not reported their clocks yet. It skips that wait if a majority of the clocks already agree
--- with this node's clock.
function Clocks:update()
  local votes = { node.wall_time() - node.now() }
  local agreeing, is_waiting = 1, false
  for _, id in ipairs(cluster.peers) do
    if self.votes[id] then
      table.insert(votes, self.votes[id])
      if math.abs(self.votes[id] - votes[1]) <= MAX_FALL then
        agreeing = agreeing + 1
      end
    elseif self.votes[id] == nil and node.now() < self.first_heard_at + PATIENCE then
      is_waiting = true
    end
  end
  if is_waiting and 2 * agreeing <= #cluster.peers + 1 then
    return
  end
  table.sort(votes)
  self.early, self.late = votes[(#votes + 1) // 2], votes[#votes // 2 + 1]
end

--- Returns how far this node's wall clock is behind the upper median of the cluster's clocks, in
--- whole seconds, or nil if the median is not known yet.
---@return integer?
function Clocks:lag()
  return self.late and math.floor(node.now() + self.late - node.wall_time() + 0.5)
end

return map_clocks
