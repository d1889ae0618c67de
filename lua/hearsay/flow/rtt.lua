--- The RTT estimator of hearsay.flow. All times are seconds.

-- The bounds of the ack timeout, in seconds. The timeout can be short, since it triggers only a
-- probe and not a retransmission.
local MIN_TIMEOUT, MAX_TIMEOUT = 1, 4
local EXPIRY = 30 -- seconds without a sample after which the estimates are discarded
-- Seconds after which the estimate of reordering is halved, unless messages are reordered again.
local HALF_LIFE = 10

---@class hearsay.flow.Rtt
---@field latest number the latest sample; 0 if there is none
---@field sampled_at? number when the latest sample was taken
---@field smoothed? number the moving average of the samples
---@field deviation number the mean deviation of the samples
---@field min number the lowest sample since the flow last drained its queue to measure the minimum
---@field drained? number the moving average of the minimum RTTs that drains have measured
---@field newest_stamp number the highest stamp that an ack has echoed
---@field reordering number by how many seconds messages have recently overtaken each other. A queue
---   keeps messages in order, so this measures the network's own jitter
---@field reordering_at number when `reordering` was last observed or halved
local Rtt = {}
Rtt.__index = Rtt

local rtts = { MAX_TIMEOUT = MAX_TIMEOUT }

---@return hearsay.flow.Rtt
function rtts.new()
  return setmetatable({ latest = 0, deviation = 0, min = math.huge, newest_stamp = -math.huge,
    reordering = 0, reordering_at = 0 }, Rtt)
end

---@param now number
---@return boolean
function Rtt:is_expired(now)
  return self.sampled_at ~= nil and now - self.sampled_at > EXPIRY
end

--- Discards the estimates.
---@param keeps_min boolean whether to keep the minimum RTT. Pass true while bytes are in flight,
---   because the next sample will include their queueing delay
function Rtt:reset(keeps_min)
  self.latest, self.deviation, self.reordering = 0, 0, 0
  self.sampled_at, self.smoothed, self.drained = nil, nil, nil
  if not keeps_min then
    self.min = math.huge
  end
end

--- Updates the estimates with the stamp that an ack has echoed.
---@param stamp number
---@param now number
function Rtt:sample(stamp, now)
  local seconds = math.max(0, now - stamp)
  self.latest, self.sampled_at, self.min = seconds, now, math.min(self.min, seconds)

  local capped = math.min(seconds, MAX_TIMEOUT) -- a paused peer must not inflate the estimate
  if self.smoothed then
    self.deviation = 0.75 * self.deviation + 0.25 * math.abs(self.smoothed - capped)
    self.smoothed = 0.875 * self.smoothed + 0.125 * capped
  else
    self.smoothed, self.deviation = capped, capped / 4
  end

  local overtaken_by = math.min(self.newest_stamp - stamp, MAX_TIMEOUT)
  if overtaken_by > self.reordering / 2 then
    self.reordering, self.reordering_at = math.max(overtaken_by, self.reordering), now
  elseif now - self.reordering_at > HALF_LIFE then
    self.reordering, self.reordering_at = self.reordering / 2, now
  end
  self.newest_stamp = math.max(self.newest_stamp, stamp)
end

--- Makes the latest sample the new minimum RTT. Call this only if the sampled message did not wait
--- in a queue.
function Rtt:replace_min()
  self.min, self.drained = self.latest, (self.latest + (self.drained or self.latest)) / 2
end

--- Returns how long to wait for an ack.
---@param min? number a lower bound on the result
---@return number
function Rtt:timeout(min)
  local estimate = 1.25 * (self.smoothed or 0) + 4 * self.deviation
  return math.max(min or MIN_TIMEOUT, math.min(estimate, MAX_TIMEOUT))
end

--- Returns the threshold, in seconds, for detecting loss. An unacked message counts as lost once
--- the peer acks a message that was sent more than this much later. Requires at least one RTT
--- sample.
---@return number
function Rtt:reordering_window()
  local by_rtt = math.min(math.max(self.smoothed / 4, 2 * self.deviation), MIN_TIMEOUT)
  return math.max(by_rtt, 1.5 * self.reordering)
end

return rtts
