--- The wall clocks of a map's nodes. Their median shows a node how wrong its own is.
---
--- Of two clocks in the middle, either may be the wrong one. So a write is dated by the later, and
--- the present by the earlier: in doubt an entry lives longer.

local node = require "hearsay"

local PATIENCE = 1.5 -- seconds from the first peer's offer until the node does without the rest
-- An offer that has waited, as during a pause, looks like a clock that has gone back. So a vote
-- falls by more than MAX_FALL only if an offer after PATIENCE confirms that.
local MAX_FALL = 2 -- seconds

--- An offset is a node's wall clock minus our node.now().
---@class hearsay.crdt.map.clocks.Clocks
---@field first_heard_at number
---@field votes table<string, number|false?> offsets by peer; false if it sends none
---@field fell_at table<string, number?> by peer, while a fall is not confirmed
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

---@param id string
---@param wall_ms integer? from its offer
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

--- Takes the medians anew. It waits for no silent peer if a majority agrees with this node.
function Clocks:update()
  local votes = { node.wall_time() - node.now() }
  local agreeing, is_waiting = 1, false
  for _, id in ipairs(node.peers) do
    if self.votes[id] then
      table.insert(votes, self.votes[id])
      if math.abs(self.votes[id] - votes[1]) <= MAX_FALL then
        agreeing = agreeing + 1
      end
    elseif self.votes[id] == nil and node.now() < self.first_heard_at + PATIENCE then
      is_waiting = true
    end
  end
  if is_waiting and 2 * agreeing <= #node.peers + 1 then
    return
  end
  table.sort(votes)
  self.early, self.late = votes[(#votes + 1) // 2], votes[#votes // 2 + 1]
end

--- The whole seconds by which this node's wall clock is behind at most, if that is known.
---@return integer?
function Clocks:lag()
  return self.late and math.floor(node.now() + self.late - node.wall_time() + 0.5)
end

return map_clocks
