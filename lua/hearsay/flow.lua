--- Flow control: decides how much a peer may be sent.
--
-- A flow is the sender's side of a numbered sequence, such as the values of a set. It sends nothing
-- itself. Links (hearsay.gossip.link) and outboxes have one for each peer:
--
--     local peer = flow.new()
--
--     local function send(id, items)
--       while peer.sent < #items and peer:room() > 0 do
--         local item, from = items[peer.sent + 1], peer.sent
--         local stamp = peer:record(from + 1, #item)
--         node.send(id, { type = "item", item = item, from = from, stamp = stamp })
--       end
--     end
--
--     node.on("ack", function(msg)
--       peer:confirm(msg.body.got, msg.body.stamp)
--       send(msg.src, items)
--     end)
--
-- A time-out repeats nothing, since the data may be queued on a slow link. The sender only probes:
-- it sends a stamp without items. If the answer to a stamp does not confirm what was sent before,
-- that is lost, and `sent` goes back to `confirmed`.
--
-- The congestion window bounds the bytes in flight. It grows while acknowledgements come quickly,
-- and shrinks when they are delayed or data is lost. So it also adapts to weights that a script
-- cannot see, such as those of `--payload`.
--
-- The delay counts from the least round trip, and a route may get slower. So a flow that stays
-- delayed measures that again, every 10 s. It first lets its queue drain, or it would take its own
-- queue for the route. The node's other flows with long round trips join in, since they may share
-- that queue. After 30 s without a measurement a flow starts over.
--
-- Sources: RFC 6298 for the time-out, RFC 8985 for detecting loss by time, FAST TCP for a window
-- that follows the queueing delay, and BBR for draining the queue.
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
local MAX_DELAY = 2 -- the same, where latency is long or varies
local CONGESTED = TARGET_DELAY / 2 -- seconds of delay that show a queue
local FIRST_TIMEOUT, MAX_TIMEOUT = 1, 4 -- seconds; an early time-out only costs a probe
local PERIOD = 10 -- seconds from one drain to the next, at least
local DRAIN_SHARE = 4 -- the same, in lengths of the last drain
local PATIENCE = 2 -- seconds of delay before a drain
local EXPIRY = 30 -- seconds without a measurement, after which the estimates are forgotten
local SAMPLE_GAP = 1 -- seconds between two measurements while much is in flight
local TICK = 1e-6 -- seconds between two stamps of one instant

---@class hearsay.flow.Flight
---@field last integer the position of the message's last item
---@field bytes integer the size of its items
---@field load integer the bytes in flight, with this message
---@field stamp number

--- While it lasts, its flows have the smallest window. A message that is sent from `empty_at` to
--- `ends_at` meets no queue of this node.
---@class hearsay.flow.Drain
---@field began_at number
---@field empty_at number
---@field ends_at number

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
---@field idle_round_trip? number smoothed, of the messages that were sent after a drain
---@field latest number the latest round trip
---@field measured_at number the time of the latest measurement; math.huge if there is none
---@field answered number the latest stamp that was answered
---@field overtaking number the most seconds by which messages have lately overtaken each other. No
---   queue does that, so it is the network's own jitter
---@field overtaken_at number when that was seen
---@field has_met_queue? boolean whether a flight was delayed since the flow began, or started over
---@field is_congested? boolean whether the latest flight was delayed
---@field clear_at number when a flight was last not delayed
---@field drain? hearsay.flow.Drain the latest one that it has joined
---@field has_remeasured? boolean whether that drain has given it a round trip
local Flow = {}
Flow.__index = Flow

local flow = {}

local own_limit = DEFAULT_LIMIT
---@type hearsay.flow.Drain
local drain = { began_at = -PERIOD, empty_at = -PERIOD, ends_at = -PERIOD } -- the latest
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
    latest = 0, measured_at = math.huge, clear_at = math.huge, answered = -math.huge,
    overtaking = 0, overtaken_at = 0,
  }, Flow)
end

--- Makes another flow to the same peer, at position 0. It starts with the estimates of this one.
---@return hearsay.flow.Flow
function Flow:fork()
  local other = flow.new()
  for name, value in pairs(self) do
    other[name] = value
  end
  other:rewind(0)
  return other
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
  min = min or FIRST_TIMEOUT
  if not self.round_trip then
    return min
  end
  return math.max(min, math.min(1.25 * self.round_trip + 4 * self.deviation, MAX_TIMEOUT))
end

--- Whether items are in flight, and the peer has confirmed none for a time-out. Then probe it.
---@param min? number as for `timeout`
---@return boolean
function Flow:is_silent(min)
  local oldest = self.flights[1]
  return oldest ~= nil
    and node.now() - math.max(oldest.stamp, self.confirmed_at) >= self:timeout(min)
end

---@param self hearsay.flow.Flow
local function forget(self)
  self.window, self.measured_at, self.is_congested = FIRST_WINDOW, math.huge, nil
  self.round_trip, self.deviation, self.latest, self.idle_round_trip = nil, 0, 0, nil
  self.overtaking, self.has_met_queue = 0, nil
  if self.load == 0 then -- or the next round trip would include our queue
    self.min_round_trip = math.huge
  end
end

---@param self hearsay.flow.Flow
---@param now number
---@return boolean
local function is_draining(self, now)
  return self.drain == drain and now < drain.ends_at
end

-- Begins a drain, or joins one. A queue is gone after one of the round trips that it has caused.
---@param self hearsay.flow.Flow
---@param now number
local function look_for_drain(self, now)
  local length = drain.ends_at - drain.began_at
  if self.is_congested and now - self.clear_at > PATIENCE
    and now - drain.began_at > math.max(PERIOD, DRAIN_SHARE * length) then
    drain = { began_at = now, empty_at = now, ends_at = now }
  end
  if self.drain ~= drain and now <= drain.ends_at then
    self.drain, self.has_remeasured = drain, false
    if now <= drain.empty_at then
      drain.empty_at = math.max(drain.empty_at, drain.began_at + math.min(self.latest, PERIOD))
      drain.ends_at = drain.empty_at + MAX_TIMEOUT
    end
  end
end

--- The bytes of items that the next message may carry; 0 if the sender must wait. A silent peer has
--- a window of 4 KiB at most.
---@return integer
function Flow:room()
  local now, limit = node.now(), flow.limit()
  if now - self.measured_at > EXPIRY then
    forget(self)
  elseif self.latest > CONGESTED then
    look_for_drain(self, now)
  end
  local window = is_draining(self, now) and MIN_WINDOW
    or math.min(self.window, MAX_MESSAGES * limit)
  if window > FIRST_WINDOW and self.load > 0 and self:is_silent(MAX_TIMEOUT) then
    window = FIRST_WINDOW
  end
  if self.load >= window then
    return 0
  end
  return math.min(limit, math.max(window - self.load, window / 4) // 1 | 0) -- but no tiny messages
end

--- Whether the next message should ask for an answer at once, since much is in flight and the round
--- trip has not been measured lately.
---@return boolean
function Flow:needs_answer()
  local now = node.now()
  return is_draining(self, now)
    or self.load > FIRST_WINDOW and math.abs(now - self.measured_at) > SAMPLE_GAP
end

--- A stamp for a probe: the time, and greater than all earlier stamps.
---@return number
function Flow:stamp()
  local now, next_stamp = node.now(), self.last_stamp + TICK
  if now - self.measured_at > EXPIRY then
    forget(self)
  end
  self.last_stamp = now > next_stamp and now or next_stamp
  return self.last_stamp
end

--- Notes a message with the items after `sent`.
---@param last integer the position of its last item
---@param bytes integer the size of its items
---@return number stamp for the message
function Flow:record(last, bytes)
  local stamp, load, flights = self:stamp(), self.load + bytes, self.flights
  flights[#flights + 1] = { last = last, bytes = bytes, load = load, stamp = stamp }
  self.sent, self.load = last, load
  return stamp
end

---@param self hearsay.flow.Flow
---@param stamp number of the message that was answered
local function note_order(self, stamp)
  local now, lead = self.measured_at, math.min(self.answered - stamp, MAX_TIMEOUT)
  if lead > self.overtaking / 2 then
    self.overtaking, self.overtaken_at = math.max(lead, self.overtaking), now
  elseif now - self.overtaken_at > PERIOD then
    self.overtaking, self.overtaken_at = self.overtaking / 2, now
  end
  self.answered = math.max(self.answered, stamp)
end

---@param self hearsay.flow.Flow
---@param stamp number of the message that was answered
---@return number seconds its round trip
local function measure(self, stamp)
  local now, joined = node.now(), self.drain
  local seconds = math.max(0, now - stamp)
  self.measured_at, self.latest = now, seconds
  if stamp < self.answered or self.overtaking > 0 then
    note_order(self, stamp)
  else
    self.answered = stamp
  end
  self.min_round_trip = math.min(self.min_round_trip, seconds)
  if joined and not self.has_remeasured and stamp >= joined.empty_at and stamp < joined.ends_at then
    self.min_round_trip, self.has_remeasured = seconds, true
    self.idle_round_trip = (seconds + (self.idle_round_trip or seconds)) / 2
    joined.ends_at = math.min(joined.ends_at, now + seconds / 4) -- for the other flows' messages
  end
  local capped = math.min(seconds, MAX_TIMEOUT) -- a paused peer says nothing about the network
  if self.round_trip then
    self.deviation = 0.75 * self.deviation + 0.25 * math.abs(self.round_trip - capped)
    self.round_trip = 0.875 * self.round_trip + 0.125 * capped
  else
    self.round_trip, self.deviation = capped, capped / 4
  end
  return seconds
end

-- Scales the window so that the queueing delay would meet the target. The flight has shown a speed
-- of `load` in `seconds`, so flows that share a link do not overshoot it together. Until it has met
-- a queue, the window grows faster. Latency that is long, or varies by itself, raises the target.
---@param self hearsay.flow.Flow
---@param flight hearsay.flow.Flight
---@param seconds number its round trip
local function adapt(self, flight, seconds)
  local least, jitter = self.min_round_trip, 2 * self.overtaking
  local delay = seconds - least
  self.is_congested = delay > CONGESTED + jitter
  self.has_met_queue = self.has_met_queue or self.is_congested
  if not self.is_congested or self.clear_at == math.huge then
    self.clear_at = self.measured_at
  end
  local noise = 2 * ((self.idle_round_trip or least) - least)
  local target = math.min(math.max(TARGET_DELAY, least, noise), MAX_DELAY) + jitter
  local goal = least + target
  local growth = self.has_met_queue and goal / seconds or target / delay
  local fitting = flight.load * math.min(growth, MAX_GROWTH)
  if seconds > goal and not is_draining(self, self.measured_at) then
    self.window = math.max(MIN_WINDOW, self.window / 2, math.min(self.window, fitting))
  elseif seconds <= goal and fitting > self.window then
    self.window = math.min(fitting, MAX_MESSAGES * flow.limit())
  end
end

-- Goes back if a message has arrived that was sent well after the oldest unconfirmed one.
---@param self hearsay.flow.Flow
---@param stamp number of the message that has arrived
local function detect_loss(self, stamp)
  local lead = stamp - self.flights[1].stamp
  local reordering = math.min(math.max(self.round_trip / 4, 2 * self.deviation), FIRST_TIMEOUT)
  if lead > reordering and lead > 1.5 * self.overtaking then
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
  local seconds = stamp and measure(self, stamp) or 0
  local flights, count = self.flights, 0
  for i = 1, #flights do
    local flight = flights[i]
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
  if stamp and self.flights[1] then
    detect_loss(self, stamp)
  end
end

return flow
