-- Bounds the bytes of requests in flight, so that the admitted requests finish in time.
--
-- A request's duration, and the bytes that were in flight when it started, show how fast the queue
-- drains. The bound is the number of bytes that drain at that speed within a fraction of the
-- request timeout (Little's law). Light traffic forms no queue, so it gives no measurement of that
-- speed. A low bound from a past overload could then stay forever, and refuse a later burst that
-- the group could handle. To prevent this, the bound is removed after some time without overload.

local node = require "hearsay"

local OVERHEAD = 512 -- bytes that a request costs besides its text
local LIGHT = 32 << 10 -- bytes; the bound never falls below this, however slow the group is
local BOUND_LIFETIME = 30 -- seconds without a slow or refused request until the bound is removed

---@class raft.Admission
---@field options raft.Options
---@field timing raft.Timing
---@field share number A request should take at most this fraction of the request timeout.
---@field bound number No request is admitted while `in_flight` is at or above this bound.
---@field overloaded_at number The time when a request was last slow or refused.
---@field in_flight integer The bytes of the requests that were admitted and have not ended.
---@field count integer The number of requests that were admitted and have not ended.
local Admission = {}
Admission.__index = Admission

local admission = { OVERHEAD = OVERHEAD }

---@param options raft.Options
---@param timing raft.Timing
---@param share number
---@return raft.Admission
function admission.new(options, timing, share)
  return setmetatable({ options = options, timing = timing, share = share, bound = math.huge,
    overloaded_at = -math.huge, in_flight = 0, count = 0 }, Admission)
end

--- Whether a request of this size may be admitted. Always true if no request is in flight.
---@param bytes integer
---@return boolean
function Admission:has_room(bytes)
  local total = self.in_flight + bytes + OVERHEAD
  if self.in_flight >= self.bound and node.now() - self.overloaded_at > BOUND_LIFETIME then
    self.bound = math.huge
  end
  if self.count > 0 and (self.in_flight >= self.bound or total > self.options.backlog) then
    self.overloaded_at = node.now()
    return false
  end
  return true
end

--- Admits a request, and counts its bytes as in flight. Call it only after all steps that may raise
--- an error. An error after this call would skip `leave`, and the bytes would stay counted forever.
---@param bytes integer
---@return integer in_flight the bytes in flight, including this request
function Admission:enter(bytes)
  self.in_flight, self.count = self.in_flight + bytes + OVERHEAD, self.count + 1
  return self.in_flight
end

--- Releases the bytes of a request that has ended.
---@param bytes integer the size that was passed to `enter`
function Admission:leave(bytes)
  self.in_flight, self.count = self.in_flight - bytes - OVERHEAD, self.count - 1
end

--- Adapts the bound to the time that a request took.
---@param in_flight integer the bytes in flight when the request was admitted, from `enter`
---@param seconds number how long the request took
function Admission:adapt(in_flight, seconds)
  local target = self.share * self.timing.request_timeout + self.options.window
  if seconds > target and in_flight > LIGHT then
    self.overloaded_at = node.now()
    self.bound = math.max(LIGHT, math.min(self.bound, in_flight * target / seconds))
  elseif seconds > 0 and seconds <= target and in_flight * target / seconds > self.bound then
    self.bound = in_flight * target / seconds
  end
end

--- Whether the load is too light to form a queue.
---@return boolean
function Admission:is_light()
  return self.in_flight <= LIGHT or self.count <= 1
end

return admission
