--- The drains of hearsay.flow. A node's flows may share one queue, which empties only if all of
--- them hold back together. So a node has one drain at a time, and its flows join that one.

local rtts = require "hearsay.flow.rtt"

local PERIOD = 10 -- seconds from one drain to the next, at least
local PERIOD_IN_LENGTHS = 4 -- the same, in lengths of the previous drain

---@class hearsay.flow.Drain
---@field began_at number
---@field empty_at number a message that is sent from then on meets no queue of this node
---@field ends_at number
local Drain = {}
Drain.__index = Drain

local drains = {}

---@param now number
---@return hearsay.flow.Drain
local function new(now)
  return setmetatable({ began_at = now, empty_at = now, ends_at = now }, Drain)
end

local latest = new(-PERIOD) -- of this node

--- Returns the drain that is under way, if any.
---@param may_begin boolean whether to begin one, if the previous one is long enough ago
---@param now number
---@return hearsay.flow.Drain?
function drains.current(may_begin, now)
  local period = math.max(PERIOD, PERIOD_IN_LENGTHS * (latest.ends_at - latest.began_at))
  if may_begin and now - latest.began_at > period then
    latest = new(now)
  end
  return now <= latest.ends_at and latest or nil
end

--- Gives the queue of one more flow the time to empty, which is that flow's latest RTT.
---@param rtt number
---@param now number
function Drain:join(rtt, now)
  if now <= self.empty_at then
    self.empty_at = math.max(self.empty_at, self.began_at + math.min(rtt, PERIOD))
    self.ends_at = self.empty_at + rtts.MAX_TIMEOUT
  end
end

---@param stamp number
---@return boolean # whether the message with that stamp has met no queue of this node
function Drain:was_empty(stamp)
  return stamp >= self.empty_at and stamp < self.ends_at
end

---@param time number
function Drain:end_by(time)
  self.ends_at = math.min(self.ends_at, time)
end

return drains
