--- Flow control: decides how much a peer may be sent.
--
-- A flow is the sender's side of a numbered sequence, such as the values of a set. It sends nothing
-- itself. Links (hearsay.gossip.link) and outboxes have one for each peer:
--
--     while peer.sent < #items and peer:room() > 0 do
--       local from = peer.sent
--       local last, bytes = ..                -- as many items as fit peer:room(); at least one
--       node.send(id, { .., from = from, stamp = peer:record(last, bytes) })
--     end
--
--     peer:confirm(body.got, body.stamp)      -- for each acknowledgement; then send again
--
-- A time-out repeats nothing, since the data may be queued on a slow link. The sender only probes:
-- it sends a stamp without items. If the answer to a stamp does not confirm what was sent before,
-- that is lost, and `sent` goes back to `confirmed`.
--
-- The congestion window bounds the bytes in flight. It grows while acknowledgements come quickly,
-- and shrinks when they are delayed or data is lost. So it also adapts to weights that a script
-- cannot see, such as those of `--payload`.
--
-- Sources: RFC 6298 for the time-out, RFC 8985 for detecting loss by time, and RFC 6817 for a
-- window that follows the queueing delay.
-- @module hearsay.flow

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"

local DEFAULT_LIMIT = 64 << 10
local DEFAULT_LINE = 64 << 20 -- the longest line that a node accepts
local ENVELOPE = 512 -- bytes of a message beside its items
local MIN_WINDOW, FIRST_WINDOW = 512, 4096 -- bytes
local MAX_MESSAGES = 32 -- full messages in the largest window
local MAX_GROWTH = 8 -- factor by which the window may grow in a round trip
local TARGET_DELAY = 0.5 -- seconds that our messages may queue
local FIRST_TIMEOUT, MAX_TIMEOUT = 1, 4 -- seconds; an early time-out only costs a probe
local TICK = 1e-6 -- seconds between two stamps of one instant

---@class hearsay.flow.Flight
---@field last integer the position of the message's last item
---@field bytes integer the size of its items
---@field load integer the bytes in flight, with this message
---@field stamp number

---@class hearsay.flow.Flow
---@field sent integer the position up to which items were sent, and are not known to be lost
---@field confirmed integer the position up to which the peer has all items
---@field window number the bytes that may be in flight
---@field load integer the bytes that are in flight
---@field flights hearsay.flow.Flight[] the unconfirmed messages, oldest first
---@field last_stamp number the latest stamp that was given out
---@field confirmed_at number the stamp of the moment at which `confirmed` last grew
---@field round_trip? number smoothed, in seconds
---@field deviation number mean deviation of the round trip
---@field min_round_trip number
---@field jitter number mean delay of messages while little was in flight
local Flow = {}
Flow.__index = Flow

local flow = {}

local own_limit = DEFAULT_LIMIT
local is_named = {} -- the warnings that were logged

--- The bytes of items that one message may carry; a larger single item travels alone. It is 64 KiB,
--- or a sixteenth of the transport's longest line if that is less: `max_payload` of NATS, or
--- `--max-line` of the simulator.
---@return integer
function flow.limit()
  return math.max(1, math.min(own_limit, (dispatch.max_line or DEFAULT_LINE) // 16))
end

--- Replaces the 64 KiB of `flow.limit` for this node.
---@param bytes integer from 1
function flow.set_limit(bytes)
  if math.type(bytes) ~= "integer" or bytes < 1 then
    error("flow.set_limit: expected a number of bytes, from 1, got " .. tostring(bytes), 2)
  end
  own_limit = bytes
end

--- The bytes of the largest item that the transport can carry.
---@return integer
function flow.capacity()
  local line = dispatch.max_line or DEFAULT_LINE
  return math.max(line - ENVELOPE, line // 2)
end

--- Whether the transport can carry an item. If not, a warning in the node's log names the item,
--- once, and the caller should skip it.
---@param text string the item as JSON
---@return boolean
function flow.can_carry(text)
  if #text <= flow.capacity() then
    return true
  end
  local warning = ("hearsay: warning a value of %d bytes is not sent to other nodes, since a "
    .. "message has room for %d: %s.."):format(#text, flow.capacity(),
    text:sub(1, (utf8.offset(text, 60) or 0) - 1))
  if not is_named[warning] then
    is_named[warning] = true
    node.log(warning)
  end
  return false
end

--- Makes the flow to one peer, at position 0. Callers read its fields `sent` and `confirmed`.
---@return hearsay.flow.Flow
function flow.new()
  return setmetatable({
    sent = 0, confirmed = 0, window = FIRST_WINDOW, load = 0, flights = {},
    last_stamp = -math.huge, confirmed_at = -math.huge, deviation = 0, min_round_trip = math.huge,
    jitter = 0,
  }, Flow)
end

--- Forgets what is in flight, and goes on from a position. Keeps the window and the round trip.
---@param position integer the peer has all items up to here
function Flow:rewind(position)
  self.sent, self.confirmed, self.load, self.flights = position, position, 0, {}
end

--- The seconds to wait for an answer, by the measured round trips.
---@param min? number the least that it returns; default 1
---@return number
function Flow:timeout(min)
  local measured = self.round_trip and 1.25 * self.round_trip + 4 * self.deviation or 0
  return math.max(min or FIRST_TIMEOUT, math.min(measured, MAX_TIMEOUT))
end

--- Whether items are in flight, and the peer has confirmed none for a time-out. Then probe it.
---@param min? number as for `timeout`
---@return boolean
function Flow:is_silent(min)
  local oldest = self.flights[1]
  return oldest ~= nil
    and node.now() - math.max(oldest.stamp, self.confirmed_at) >= self:timeout(min)
end

--- The bytes of items that the next message may carry; 0 if the sender must wait. A silent peer has
--- a window of 4 KiB at most.
---@return integer
function Flow:room()
  local limit = flow.limit()
  local window = math.min(self.window, MAX_MESSAGES * limit)
  if window > FIRST_WINDOW and self:is_silent(MAX_TIMEOUT) then
    window = FIRST_WINDOW
  end
  return self.load < window and math.min(limit, math.floor(window)) or 0
end

--- A stamp for a probe: the time, and greater than all earlier stamps.
---@return number
function Flow:stamp()
  self.last_stamp = math.max(node.now(), self.last_stamp + TICK)
  return self.last_stamp
end

--- Notes a message with the items after `sent`.
---@param last integer the position of its last item
---@param bytes integer the size of its items
---@return number stamp for the message
function Flow:record(last, bytes)
  self.sent, self.load = last, self.load + bytes
  table.insert(self.flights, { last = last, bytes = bytes, load = self.load, stamp = self:stamp() })
  return self.last_stamp
end

---@param self hearsay.flow.Flow
---@param seconds number
local function measure(self, seconds)
  self.min_round_trip = math.min(self.min_round_trip, seconds)
  seconds = math.min(seconds, MAX_TIMEOUT) -- a paused peer says nothing about the network
  if self.round_trip then
    self.deviation = 0.75 * self.deviation + 0.25 * math.abs(self.round_trip - seconds)
    self.round_trip = 0.875 * self.round_trip + 0.125 * seconds
  else
    self.round_trip, self.deviation = seconds, seconds / 4
  end
end

-- Scales the window so that the queueing delay would meet the target. Latency that is long, or
-- varies by itself, raises the target.
---@param self hearsay.flow.Flow
---@param flight hearsay.flow.Flight
---@param seconds number its round trip
local function adapt(self, flight, seconds)
  local delay = seconds - self.min_round_trip
  if flight.load <= 2 * MIN_WINDOW then
    self.jitter = 0.75 * self.jitter + 0.25 * math.min(delay, MAX_TIMEOUT)
  end
  local target = math.max(TARGET_DELAY, self.min_round_trip, 1.5 * self.jitter)
  local factor = target / math.max(delay, target / MAX_GROWTH)
  if factor >= 1 then
    self.window = math.min(math.max(self.window, factor * flight.load), MAX_MESSAGES * flow.limit())
  else
    self.window = math.max(MIN_WINDOW, self.window / 2, math.min(self.window, factor * flight.load))
  end
end

-- Goes back if a message has arrived that was sent well after the oldest unconfirmed one.
---@param self hearsay.flow.Flow
---@param stamp number of the message that has arrived
local function detect_loss(self, stamp)
  local lead = self.flights[1] and stamp - self.flights[1].stamp or 0
  local reordering = math.min(math.max(self.round_trip / 4, 2 * self.deviation), FIRST_TIMEOUT)
  if lead > reordering then
    if lead > 2 * self:timeout() then -- after an outage, the link's speed is unknown again
      self.window = math.min(self.window, FIRST_WINDOW)
    else
      self.window = math.max(MIN_WINDOW, self.window / 2)
    end
    self:rewind(self.confirmed)
  end
end

--- Takes an acknowledgement. Late and repeated ones do no harm.
---@param got integer the peer has all items up to this position
---@param stamp? number of the message that the peer has answered without waiting. Only such an
---   answer shows the round trip and losses
function Flow:confirm(got, stamp)
  local seconds = stamp and math.max(0, node.now() - stamp) or 0
  if stamp then
    measure(self, seconds)
  end
  local flights, count = self.flights, 0
  for _, flight in ipairs(flights) do
    if flight.stamp == stamp then
      adapt(self, flight, seconds)
    end
    if flight.last <= got then
      count, self.load = count + 1, self.load - flight.bytes
    end
  end
  table.move(flights, count + 1, #flights + count, 1)
  if got > self.confirmed then
    self.confirmed, self.sent, self.confirmed_at = got, math.max(self.sent, got), self:stamp()
  elseif stamp and stamp > self.confirmed_at and got < self.confirmed then
    self:rewind(got) -- the peer has lost its count
  end
  if stamp then
    detect_loss(self, stamp)
  end
end

return flow
