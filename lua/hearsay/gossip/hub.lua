--- Hub rounds: one node, the hub, collects all values and sends them to everybody once a window.
--
--           leaf                          hub
--     value  |                             |
--            |--- up: values, confirms --->|           arrives just before the tick
--            |                             | tick: once a window
--            |<-- down: values, confirms --|
--            |                             |           the next up arrives one window later
--
-- Each message carries all unconfirmed values and confirms what has arrived (hearsay.gossip.link),
-- so the next round repeats what was lost. A leaf without new values confirms every third round.
-- Each down says when the next tick is. The leaf estimates the delay from the round trip, as TCP
-- does (RFC 6298, section 2), and sends that much earlier. Nodes need no shared clock.
--
-- The first node in the list is the hub. A leaf that gets no confirmation turns to the next node,
-- and returns as soon as it hears from an earlier one. A node with no earlier node left to try
-- becomes the hub of all later nodes.
--
-- Cost: at most 2(n-1) messages a window, however many values there are, and none when nothing is
-- new. A value reaches every node within the window and two hops.
--
-- Survives loss, partitions, pauses and restarts. Idle leaves do not notice that their hub is gone,
-- so the next value takes twice the timeout and a few windows longer. If a node cannot hear any
-- earlier node while later nodes can, it gets their values only when the links heal.
-- @module hearsay.gossip.hub

local link = require "hearsay.gossip.link"
local node = require "hearsay"
local seen = require "hearsay.seen"

local MARGIN = 0.02 -- seconds before a tick at which an up should arrive
local QUIET = 1 -- seconds until a leaf without values looks for its hub, which may start later
local LAZY = 2.5 -- windows after which a leaf confirms although it has no new values

local Hub = {}
Hub.__index = Hub

local hub = {}

hub.OPTIONS = {
  window = { "number", default = 0.3, above = 0, finite = true },
  timeout = { "number", default = 1, above = 0 },
  retry = { "number", default = 1, above = 0 },
}

--- Starts hub rounds.
-- @tparam table options
-- @tparam[opt=0.3] number options.window seconds from one round to the next
-- @tparam[opt=1] number options.timeout seconds without a confirmation, besides a round trip, after
--   which a leaf turns to the next node; three windows at least
-- @tparam[opt=1] number options.retry seconds from one message to an unreachable node to the next
-- @treturn spread
function hub.start(options)
  -- `delay` and its `deviation` are the seconds that a message takes to the hub.
  local self = setmetatable({ options = options, values = seen.new(), delay = 0, deviation = 0 },
    Hub)
  self.links = link.all(self.values)
  node.on_init(function()
    for place, id in ipairs(node.ids) do
      self.links[id].place = place
    end
    self.here, self.next_tick = self.links[node.id], node.now() + options.window
    node.every(options.window, function() self:tick() end)
    self:follow(self.links[node.ids[1]], QUIET)
  end)
  local fields = { next = "number", time = "number", echo = "number?" }
  for name, kind in pairs(link.FIELDS) do
    fields[name] = kind
  end
  for _, kind in ipairs({ "hub_up", "hub_down" }) do
    node.on(kind, fields, function(msg) self:receive(self.links[msg.src], msg.body) end)
  end
  return self
end

-- `echo` is the `time` of the peer's last message, plus the seconds since that message arrived.
function Hub:send(peer)
  local now = node.now()
  peer:send(peer.place < self.here.place and "hub_up" or "hub_down", {
    next = self.next_tick - now, time = now, echo = peer.time and peer.time + (now - peer.heard_at),
  })
end

-- Whether a node has not confirmed anything for so long that it must be unreachable.
function Hub:is_lost(peer)
  return peer:silence() > math.max(self.options.timeout, 3 * self.options.window)
    + 2 * self.delay + 8 * self.deviation
end

-- The hub's part of a round: sends to the followers of this node, and probes unreachable nodes.
function Hub:tick()
  local window, retry = self.options.window, self.options.retry
  self.next_tick = node.now() + window
  local here, leader = self.here.place, self.hub.place
  for place, id in ipairs(node.ids) do
    local peer = self.links[id]
    if place < leader or place > here and (peer.is_heard or leader == here) then
      local is_gone = not peer.theirs or self:is_lost(peer)
      peer.is_heard = peer.is_heard and not is_gone
      if is_gone and node.now() - peer.sent_at >= retry
        or not is_gone and place > here and peer:is_due(math.max(retry, (LAZY + 1) * window)) then
        self:send(peer)
      end
    end
  end
end

-- The leaf's part of a round: sends to its hub, or turns to the next node.
function Hub:send_up()
  local peer = self.hub
  if peer == self.here then
    return
  elseif self:is_lost(peer) then
    return self:follow(self.links[node.ids[peer.place + 1]])
  elseif peer.is_asked or peer:is_overdue(self.options.retry)
    or peer:owes() and node.now() - peer.sent_at > LAZY * self.options.window then
    self:send(peer)
  end
  self:plan()
end

-- Makes a node the hub of this one, and sends to it now or after a wait.
function Hub:follow(peer, wait)
  self.hub, self.send_at = peer, nil
  peer.waits_since, peer.is_asked = nil, true
  self:plan(wait)
end

-- Sets the timer for the next up. Until the hub's timing is known, news goes out at once.
function Hub:plan(wait)
  local window = self.options.window
  if self.send_at then
    wait = (self.send_at - node.now() - 0.001) % window + 0.001 -- never this same moment again
  end
  if self.timer then
    self.timer:cancel()
  end
  self.timer = node.after(wait or self.hub.is_asked and 0 or window, function() self:send_up() end)
end

function Hub:receive(peer, body)
  if not peer.place then
    return -- not a node of this cluster
  end
  local is_first = not peer.theirs
  if peer:receive(body) > 0 and peer ~= self.hub then
    self:wake()
  end
  peer.time, peer.is_heard = body.time, true
  peer.is_asked = peer.is_asked or not body.of -- it has not heard of this node yet
  if is_first and peer.place > self.here.place then
    self:send(peer) -- so that it learns when the next tick is
  elseif peer.place < self.hub.place and not self:is_lost(peer) then
    self:follow(peer)
  end
  if peer == self.hub and body.echo then
    local sample = math.max(0, (node.now() - body.echo) / 2)
    local before = self.delay > 0 and self.delay or sample
    self.deviation = 0.75 * self.deviation + 0.25 * math.abs(before - sample)
    self.delay = 0.875 * before + 0.125 * sample
    self.send_at = node.now() + body.next - 2 * self.delay - 4 * self.deviation - MARGIN
  end
  if peer == self.hub then
    self:plan()
  end
end

-- Notes that this node has values that its hub may lack.
function Hub:wake()
  self.hub.is_asked = true
  if not self.send_at then
    self:plan()
  end
end

--- Adds a value from a client.
-- @param value any JSON value
-- @treturn boolean whether it is new
function Hub:add(value)
  local is_new = self.values:add(value)
  if is_new then
    self:wake()
  end
  return is_new
end

return hub
