--- Coordinates the drains of hearsay.flow. During a *drain*, flows send very little, so that the
--- network queue empties and they can measure the minimum round-trip time (RTT) again. A node's
--- flows may share one queue, which empties only if all of them slow down together. So a node has
--- one drain at a time, and its flows join that drain.

local rtts = require "hearsay.flow.rtt"

local PERIOD = 10 -- min seconds between the starts of two drains
-- The starts of two drains are also at least this many times the first drain's duration apart.
local PERIOD_IN_LENGTHS = 4

---@class hearsay.flow.Drain
---@field began_at number
---@field empty_at number when this node's queue is expected to be empty
---@field ends_at number
local Drain = {}
Drain.__index = Drain

local drains = {}

---@param now number
---@return hearsay.flow.Drain
local function new(now)
  return setmetatable({ began_at = now, empty_at = now, ends_at = now }, Drain)
end

local latest = new(-PERIOD) -- this node's latest drain

--- Returns the drain that is under way, if any.
---@param may_begin boolean whether to begin a drain if enough time has passed since the last one
---@param now number
---@return hearsay.flow.Drain?
function drains.current(may_begin, now)
  local period = math.max(PERIOD, PERIOD_IN_LENGTHS * (latest.ends_at - latest.began_at))
  if may_begin and now - latest.began_at > period then
    latest = new(now)
  end
  return now <= latest.ends_at and latest or nil
end

--- Adds a flow to the drain. Extends the drain so that the flow's queue has time to empty, which
--- takes about the flow's latest RTT.
---@param rtt number
---@param now number
function Drain:join(rtt, now)
  if now <= self.empty_at then
    self.empty_at = math.max(self.empty_at, self.began_at + math.min(rtt, PERIOD))
    self.ends_at = self.empty_at + rtts.MAX_TIMEOUT
  end
end

---@param stamp number
---@return boolean # whether the message with this timestamp was sent during the drain, after the
---   network queue was expected to be empty
function Drain:was_empty(stamp)
  return stamp >= self.empty_at and stamp < self.ends_at
end

-- Ends the drain at `time` at the latest.
---@param time number
function Drain:end_by(time)
  self.ends_at = math.min(self.ends_at, time)
end

return drains
