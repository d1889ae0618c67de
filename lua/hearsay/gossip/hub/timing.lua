--- Times a leaf's `hub_up` message so that it arrives just before the hub's tick, the moment in
--- each window at which the hub sends.
--
-- Each `hub_down` message says when the hub's next tick is. The leaf estimates the network delay
-- from the round trip, as TCP does (RFC 6298, section 2), and sends that much earlier. Nodes need
-- no shared clock.

local dispatch = require "hearsay.dispatch"
local node = require "hearsay"

local timing = {}

-- Rounds a time to whole microseconds, so that its JSON is shorter and faster to encode.
---@param seconds number
---@return number
local function rounded(seconds)
  return (seconds * 1e6 + 0.5) // 1 / 1e6
end

--- Returns the timing fields of a `hub_up` or `hub_down` message. A node's *tick* is its periodic
--- send.
---
---     next     the seconds until the sender's next tick
---     time     the sender's clock
---     echo     the `time` of the peer's last message, plus the seconds since that message arrived.
---              The peer subtracts `echo` from its own clock to get the round-trip time
---     window   the sender's window, only while hurrying has shortened it
---     aim      in an up to the hub: the time, on the hub's clock, of the tick that it is meant for
---     centre   the centre of the star, unless that is the first node
---@param self hearsay.gossip.hub.Rounds
---@param peer table a link
---@return table
function timing.fields(self, peer)
  local now, time = node.now(), self.times[peer.id]
  return {
    next = rounded(self.next_tick - now), time = rounded(now),
    echo = time and rounded(time + (now - peer.heard_at)),
    window = self.window < self.options.window and self.window or nil,
    aim = peer == self.hub and self.aim and rounded(self.aim) or nil, centre = self.centre,
  }
end

--- Schedules this node's next tick (its periodic send), and cancels the previous timer. Each tick
--- calls this function to schedule the following one. The timer is a repeating one, so that the
--- ticks continue even if an error aborts a tick before it gets here.
---@param self hearsay.gossip.hub.Rounds
---@param wait number seconds until the tick
function timing.plan(self, wait)
  local old = self.timer
  self.next_tick, self.timer = node.now() + wait,
    dispatch.every_from(wait, self.options.window, function() self:tick() end)
  if old then
    old:cancel()
  end
end

--- Updates a leaf's estimate of the one-way delay to the hub. The sample is half of the round-trip
--- time, which the leaf computes from the field `echo` of a `hub_down` message.
---@param self hearsay.gossip.hub.Rounds
---@param body table
function timing.measure(self, body)
  local sample = math.max(0, (node.now() - body.echo) / 2)
  local before = self.delay > 0 and self.delay or sample
  self.deviation = 0.75 * self.deviation + 0.25 * math.abs(before - sample)
  self.delay, self.is_in_step = 0.875 * before + 0.125 * sample, true
end

--- Reschedules a leaf's timer when a `hub_down` message arrives, so that the leaf's next `hub_up`
--- reaches the hub just before the hub sends again. The leaf subtracts the one-way delay twice:
--- once for the `hub_down`, and once for the `hub_up`. If the new schedule would postpone a pending
--- `hub_up` by more than half a window, the leaf sends it at once.
---@param self hearsay.gossip.hub.Rounds
---@param body table
function timing.align(self, body)
  local window = math.max(body.window or self.options.window, self.options.window / 1000)
  local ahead = 2 * self.delay + 4 * self.deviation + self.options.margin
  local wait = (body.next - ahead) % window
  if self.aim and self.hub.is_asked and node.now() + wait > self.next_tick + window / 2 then
    self:send(self.hub)
  end
  self.window, self.aim = window, body.time + ahead + wait
  timing.plan(self, wait)
end

return timing
