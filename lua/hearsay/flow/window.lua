--- Controls the congestion window of hearsay.flow: how many bytes may be in flight. The header of
--- hearsay.flow explains the states slow_start, steady and congested.

local MIN, INITIAL = 512, 4096 -- bytes
local MAX_MESSAGES = 32 -- the largest window, in full messages
local MAX_GROWTH = 8 -- factor by which the window may grow in an RTT
local TARGET_DELAY = 0.5 -- the queueing delay to aim for, in seconds
-- The upper bound on the target delay, which is raised for routes whose latency is long or varies.
local MAX_TARGET_DELAY = 2
local CONGESTED_DELAY = TARGET_DELAY / 2 -- a longer delay counts as congestion
local DRAIN_AFTER = 2 -- seconds of congestion after which a flow may begin a drain

---@class hearsay.flow.Window
---@field state "slow_start"|"steady"|"congested"
---@field bytes number
---@field uncongested_at? number when an RTT sample last showed no congestion. If every sample so
---   far has shown congestion, this is the time of the first sample
---@field drain? hearsay.flow.Drain the latest drain that this flow has joined
---@field awaits_min? boolean whether the flow still waits for that drain to measure the minimum RTT
local Window = {}
Window.__index = Window

local windows = { INITIAL = INITIAL }

---@return hearsay.flow.Window
function windows.new()
  return setmetatable({ state = "slow_start", bytes = INITIAL }, Window)
end

function Window:reset()
  self.state, self.bytes = "slow_start", INITIAL
end

---@param now number
---@return boolean
function Window:is_draining(now)
  return self.drain ~= nil and now < self.drain.ends_at
end

--- Returns how many bytes may be in flight. As a side effect, a flow with a long RTT joins the
--- node's current drain, a period of minimal sending that lets the network queue empty. A flow that
--- has been congested for DRAIN_AFTER seconds may also begin a new drain.
---@param rtt hearsay.flow.Rtt
---@param limit integer the bytes of a full message
---@param now number
---@return number
function Window:allowance(rtt, limit, now)
  if rtt.latest > CONGESTED_DELAY then
    local may_begin = self.state == "congested" and now - self.uncongested_at > DRAIN_AFTER
    local drain = require("hearsay.flow.drain").current(may_begin, now)
    if drain and drain ~= self.drain then
      self.drain, self.awaits_min = drain, true
      drain:join(rtt.latest, now)
    end
  end
  return self:is_draining(now) and MIN or math.min(self.bytes, MAX_MESSAGES * limit)
end

--- Updates the minimum RTT during a drain; the flow calls this after each RTT sample. The first
--- sample whose message was sent after the network queue had emptied becomes the new minimum.
---@param rtt hearsay.flow.Rtt
---@param stamp number the stamp that the ack has echoed
function Window:on_sample(rtt, stamp)
  if self.awaits_min and self.drain:was_empty(stamp) then
    self.awaits_min = false
    rtt:replace_min()
    -- End the drain soon, but leave the node's other flows time to send a message into the empty
    -- queue.
    self.drain:end_by(rtt.sampled_at + rtt.latest / 4)
  end
end

--- Resizes the window after an ack, so that the queueing delay approaches the target. It scales the
--- bytes that were in flight rather than the window itself, so that flows that share a queue do not
--- overshoot.
---@param rtt hearsay.flow.Rtt the estimator; its latest sample must be from a message with items
---@param in_flight integer the bytes in flight just after that message was sent
---@param limit integer the bytes of a full message
function Window:on_ack(rtt, in_flight, limit)
  local now, delay, jitter = assert(rtt.sampled_at), rtt.latest - rtt.min, 2 * rtt.reordering
  if delay > CONGESTED_DELAY + jitter then
    self.state, self.uncongested_at = "congested", self.uncongested_at or now
  else
    self.state, self.uncongested_at = self.state == "slow_start" and "slow_start" or "steady", now
  end
  -- Raise the target on routes whose latency is long, or varies even without a queue.
  local variation = 2 * ((rtt.drained or rtt.min) - rtt.min)
  local target = math.min(math.max(TARGET_DELAY, rtt.min, variation), MAX_TARGET_DELAY) + jitter
  local target_rtt = rtt.min + target
  local factor = self.state == "slow_start" and target / delay or target_rtt / rtt.latest
  local scaled = in_flight * math.min(factor, MAX_GROWTH)
  if rtt.latest > target_rtt then
    if not self:is_draining(now) then
      self.bytes = math.max(MIN, self.bytes / 2, math.min(self.bytes, scaled))
    end
  elseif scaled > self.bytes then
    self.bytes = math.min(scaled, MAX_MESSAGES * limit)
  end
end

--- Shrinks the window after a loss.
---@param rtt hearsay.flow.Rtt
---@param gap number seconds between sending the lost message and sending the acked one
function Window:on_loss(rtt, gap)
  if gap > 2 * rtt:timeout() then -- after an outage, the speed of the route is unknown again
    self.bytes = math.min(self.bytes, INITIAL)
  else
    self.bytes = math.max(MIN, self.bytes / 2)
  end
end

return windows
