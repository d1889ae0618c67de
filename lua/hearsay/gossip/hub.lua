--- Hub rounds: one node, the hub, collects all values and sends them to everybody once a window.
--
--           leaf                          hub
--     value  |                             |
--            |--- up: values, confirms --->|           arrives just before the tick
--            |                             | tick: once a window
--            |<-- down: values, confirms --|
--            |                             |           the next up arrives one window later
--
-- Each message carries the new values and confirms what has arrived (hearsay.gossip.link), so the
-- next round shows what was lost. A leaf without new values confirms every third round.
-- Each down says when the next tick is. The leaf estimates the delay from the round trip, as TCP
-- does (RFC 6298, section 2), and sends that much earlier. Nodes need no shared clock.
--
-- On a busy machine an up can miss its tick, and its values would wait a whole window more. So each
-- up names the tick that it is meant for. When one comes late, or the hub's own tick does, the hub
-- hurries: it ticks within the margin, and then more often until nothing has been late for ten
-- windows. Its downs tell the leaves the shorter window.
--
-- The first node in the list is the hub; the centre of another star swaps places with it. A leaf
-- that gets no confirmation turns to the next node, and returns as soon as it hears from an earlier
-- one. A node with no earlier node left to try becomes the hub of all later nodes.
--
-- Cost: at most 2(n-1) messages a window, however many values there are, and none when nothing is
-- new; `hurry` times as many while nodes are late. A value reaches every node within the window
-- and two hops, plus any delay on its way.
--
-- Survives loss, partitions, pauses and restarts. Idle leaves do not notice that their hub is gone,
-- so the next value takes twice the timeout and a few windows longer. If a node cannot hear any
-- earlier node while later nodes can, it gets their values only when the links heal.
-- @module hearsay.gossip.hub

local dispatch = require "hearsay.dispatch"
local link = require "hearsay.gossip.link"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local old_names = require "hearsay.internal.old_names"
local seen = require "hearsay.seen"
local take_options = require "hearsay.take_options"

local QUIET = 1 -- seconds until a leaf without values looks for its hub
local LAZY = 2.5 -- windows after which a leaf confirms although it has no new values
local TICK_ERROR = 1e-4 -- seconds: timers count whole microseconds, so times are rounded
local CALM = 10 -- windows without anything late, after which the hub stops hurrying
local FIELDS = { next = "number", time = "number", echo = "number?", window = "seconds?",
  aim = "number?", centre = "string?" }

local Hub = {}
Hub.__index = Hub

local hub = { repairs = true }

local OPTIONS = {
  policy = { "string" },
  window = { "number", default = 0.3, above = 0, finite = true },
  margin = { "number", default = 0.02, from = 0, finite = true },
  hurry = { "number", default = 3, from = 1, finite = true },
  timeout = { "number", default = 1, above = 0 },
  retry = { "number", default = 1, above = 0 },
}

-- Registers the handlers. The rounds wait for Hub:begin.
local function new(options, values)
  -- `delay` and its `deviation` are the seconds that a message takes to the hub.
  -- `window` is the present one, and `aim` the hub's time of the tick that the next up is for.
  -- `times` has the `time` of each node's last message.
  local self = setmetatable({ options = options, values = values, delay = 0, deviation = 0,
    window = options.window, aim = nil, hurry_until = -math.huge, last_tick = -math.huge,
    times = {} }, Hub)
  self.links = link.all(self.values)
  self.fields = function(peer) return self:fields_for(peer) end
  for _, kind in ipairs({ "hub_up", "hub_down" }) do
    link.on_own(self.links, kind, function(peer, body, count)
      if self.join then
        self.join(self.links[body.centre or false] and body.centre or node.ids[1])
      end
      if self.here then
        self:receive(peer, body, count)
      else
        require("hearsay.gossip.mismatch").warn(peer.id, kind, "batch")
      end
    end, FIELDS)
  end
  return self
end

--- Starts hub rounds.
-- @tparam table options
-- @tparam[opt=0.3] number options.window seconds from one round to the next
-- @tparam[opt=0.02] number options.margin seconds before a tick at which an up should arrive
-- @tparam[opt=3] number options.hurry divides the window while nodes are late; 1 turns this off
-- @tparam[opt=1] number options.timeout seconds without a confirmation, besides a round trip, after
--   which a leaf turns to the next node; three windows at least
-- @tparam[opt=1] number options.retry seconds from one message to an unreachable node to the next
-- @treturn spread
function hub.start(options)
  local self = new(take_options("gossip.start", OPTIONS, options), seen.new())
  node.on_init(function() self:begin(node.ids[1]) end)
  return self
end

--- Checks the options of hub.start.
-- @tparam table options
-- @treturn number the window
-- @treturn number the retry
function hub.times(options)
  options = take_options("gossip.start", OPTIONS, options)
  return options.window, options.retry
end

local function warn_of_hub_options(options)
  for _, name in ipairs({ "margin", "hurry", "timeout" }) do
    if options[name] and options[name] ~= OPTIONS[name].default then
      node.log("hearsay: warning the option %s has no effect: only a star has a hub", name)
    end
  end
end

--- Starts hearsay.gossip.batch, with the window divided by the hops across the graph.
-- hearsay.gossip calls this in place of `start` on a graph that is not known to be a star. If it
-- turns out to be one, hub rounds take over.
-- @tparam table options as for hub.start; without a star only `window` and `retry` count
-- @treturn spread
function hub.start_without_star(options)
  local window, retry = hub.times(options)
  local spread = require("hearsay.gossip.batch").start({ window = window, retry = window + retry })
  local rounds = new(take_options("gossip.start", OPTIONS, options), spread.values)
  function spread:set_hops(hops)
    self:set_window(window / hops)
  end
  function spread:set_centre(centre)
    rounds.join = nil
    if not centre then
      return warn_of_hub_options(options)
    elseif not rounds.here then
      rounds:begin(centre)
      self.policy_without_star = nil
      self.add = function(_, value) return (rounds:add(value)) end -- a tail call would hide a slip
      self:stop(function(id)
        rounds:send(rounds.links[id])
        rounds:wake()
      end)
    end
  end
  -- A node that restarts may get no topology message. The others then tell it of their star.
  function rounds.join(centre)
    spread:set_centre(centre)
  end
  spread.policy_without_star = "batch"
  return spread
end

function Hub:begin(centre)
  if centre ~= node.ids[1] then
    self.centre = centre
  end
  self.here = self.links[node.id]
  self:follow(self.links[centre])
  self:plan(self.hub == self.here and self.options.window or QUIET)
end

-- A node's place among the possible hubs. The centre of the star swaps places with the first node.
function Hub:rank(peer)
  if peer.id == self.centre then
    return 1
  end
  return self.centre and peer.place == 1 and self.links[self.centre].place or peer.place
end

-- The link to the node that comes after the present hub.
function Hub:next_hub()
  local id = node.ids[self:rank(self.hub) + 1]
  return self.links[id == self.centre and node.ids[1] or id]
end

-- Rounds to microseconds, which are shorter in a message and faster to encode.
local function rounded(seconds)
  return (seconds * 1e6 + 0.5) // 1 / 1e6
end

-- `echo` is the `time` of the peer's last message, plus the seconds since that message arrived.
function Hub:fields_for(peer)
  local now, time = node.now(), self.times[peer.id]
  return {
    next = rounded(self.next_tick - now), time = rounded(now),
    echo = time and rounded(time + (now - peer.heard_at)),
    window = self.window < self.options.window and self.window or nil,
    aim = peer == self.hub and self.aim and rounded(self.aim) or nil, centre = self.centre,
  }
end

function Hub:send(peer)
  peer:send(self:rank(peer) < self:rank(self.here) and "hub_up" or "hub_down", self.fields)
end

-- Whether a node has not confirmed anything for so long that it must be unreachable.
function Hub:is_lost(peer)
  return peer:silence() > math.max(self.options.timeout, 3 * self.options.window)
    + 2 * self.delay + 8 * self.deviation
end

-- Whether a node gets a message in this round.
function Hub:is_due(peer)
  local window, retry, idle = self.options.window, self.options.retry, node.now() - peer.sent_at
  if peer == self.hub then
    return peer.is_asked or peer:is_overdue(retry) or peer:owes() and idle > LAZY * window
  elseif not peer.theirs or self:is_lost(peer) then -- a hub probes it; a leaf only answers
    return idle >= retry and (self.hub == self.here or peer.heard_at > peer.sent_at)
  end
  return self:rank(peer) > self:rank(self.here)
    and peer:is_due(math.max(retry, (LAZY + 1) * window))
end

-- A hub looks at all nodes, a leaf only at those that it has a link to.
function Hub:send_due()
  local links, is_hub = self.links, self.hub == self.here
  for _, id in ipairs(node.peers) do
    local peer = is_hub and links[id] or rawget(links, id)
    if peer and self:is_due(peer) then
      self:send(peer)
    end
  end
end

-- A round.
function Hub:tick()
  if self:is_lost(self.hub) then
    self:follow(self:next_hub())
  end
  local now = node.now()
  local late = math.max(0, now - self.next_tick)
  if self.hub == self.here then
    if late > self.options.margin then
      self:note_lateness()
    end
    self.window = self.options.window / (now < self.hurry_until and self.options.hurry or 1)
  end
  local rounds = late // self.window + 1 -- a late tick does not shift the later ones
  self.last_tick = now
  self:plan(rounds * self.window - late)
  if node.all_started() then
    self:send_due()
  end
  self.aim = self.aim and self.aim + rounds * self.window
end

function Hub:note_lateness()
  self.hurry_until = node.now() + CALM * self.options.window
end

-- The hub has got an up after the tick that it was meant for. Values that have waited a full
-- window already go out within the margin; those of a leaf that hurries can wait for the next tick.
function Hub:catch_up(body)
  if not body.window and self.options.hurry > 1 then
    self:plan(math.max(0, math.min(self.options.margin, self.next_tick - node.now())))
  end
  self:note_lateness()
end

-- A leaf plans its next tick by a down. If the new plan would skip a round, it sends at once.
function Hub:align(body)
  local window = math.max(body.window or self.options.window, self.options.window / 1000)
  local ahead = 2 * self.delay + 4 * self.deviation + self.options.margin
  local wait = (body.next - ahead) % window
  if self.aim and self.hub.is_asked and node.now() + wait > self.next_tick + window / 2 then
    self:send(self.hub)
  end
  self.window, self.aim = window, body.time + ahead + wait
  self:plan(wait)
end

-- Each tick plans the next. If an error ends it before that, its timer fires again.
function Hub:plan(wait)
  local old = self.timer
  self.next_tick, self.timer = node.now() + wait,
    dispatch.every_from(wait, self.options.window, function() self:tick() end)
  if old then
    old:cancel()
  end
end

function Hub:follow(peer)
  self.hub, self.is_in_step = peer, peer == self.here
  self.window, self.aim = self.options.window, nil
  peer:forget_silence()
  peer:wake()
  peer:greet()
end

function Hub:receive(peer, body, count)
  local is_first = not self.times[peer.id]
  self.times[peer.id] = body.time
  if is_first and self:rank(peer) > self:rank(self.here) then
    self:send(peer) -- so that it learns when the next tick is
  elseif self:rank(peer) < self:rank(self.hub) and not self:is_lost(peer) then
    self:follow(peer)
  end
  if self.hub == self.here and body.aim and body.aim <= self.last_tick + TICK_ERROR then
    self:catch_up(body)
  end
  if peer == self.hub and body.echo then
    local sample = math.max(0, (node.now() - body.echo) / 2)
    local before = self.delay > 0 and self.delay or sample
    self.deviation = 0.75 * self.deviation + 0.25 * math.abs(before - sample)
    self.delay, self.is_in_step = 0.875 * before + 0.125 * sample, true
    self:align(body)
  elseif peer == self.hub or count > 0 then
    self:wake()
  end
end

-- Sends to the hub in the next round; at once if its timing is not known yet.
function Hub:wake()
  self.hub:wake()
  if not self.is_in_step and self.next_tick > node.now() then
    self:plan(0)
  end
end

--- Adds a value from a client.
-- @param value any JSON value
-- @treturn boolean whether it is new
function Hub:add(value)
  nesting.check(value)
  local is_new = self.values:add(value)
  if is_new then
    self:wake()
  end
  return is_new
end

old_names.options(hub, "gossip", "hub", { "patience", "keepalive" })

return hub
