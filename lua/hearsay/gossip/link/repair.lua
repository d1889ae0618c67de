--- The sending side of a link's repair, which helps a peer catch up after a restart or an outage.
---
--- Such a peer lacks many old values, and each of its neighbours has them. If the neighbours simply
--- sent their backlogs, the peer would get every value many times. So they take turns (turns.lua),
--- and each compares its set with the peer's set (reconcile.lua) and sends only the difference.
--- handover.lua decides when a repair is needed, and receiver.lua is the peer's side.
---
--- One *attempt* exchanges these messages:
---
---     -> news with `link_ask`       checks that the peer is reachable
---     <- link_ack                   has the size of the peer's set, and starts the attempt
---     -> link_compare               asks for a turn and a summary of the peer's whole set
---     -> link_compare, ..           asks for summaries of smaller ranges where the sets differ
---     -> parts, with `link_repair`  carry the missing values; the peer acks each with a `link_ack`
---     -> link_done                  ends the turn
---
--- Meanwhile, new values travel as news, and never wait for a repair. If an attempt fails or
--- is stopped, its unconfirmed values go back into `wanted` for the next attempt. The header of
--- hearsay.gossip.link lists the states of a repair, and the other invariants.

local channel = require "hearsay.internal.channel"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local reconcile = require "hearsay.gossip.reconcile"
local scope = require "hearsay.scope"
local senders = require "hearsay.gossip.link.sender"
local turns = require "hearsay.gossip.link.turns"

local ALL = { 1 } -- a list with the single hash range that covers the entire set
local DIFFERENCE_BYTES = 75 -- the estimated bytes of summaries needed to find one difference
local SAMPLE_BYTES = 4096 -- how many bytes of values we sample to estimate their mean size
-- Seconds that the peer may hold our request while other nodes are repairing it: at first, and at
-- most.
local FIRST_WAIT, MAX_WAIT = 1, 4
-- We assume that other nodes have finished repairing our own set once they have added no value to
-- it for this many seconds.
local FILL_GAP = 2

--- A range of consecutive values, by version, in the set that a repair sends.
---@class hearsay.gossip.Span
---@field from integer the span begins after this version
---@field to integer the last version in the span
---@field needs_turn boolean whether other nodes may be about to send the peer the same values

---@class hearsay.gossip.Repair
---@field link hearsay.gossip.Link
---@field set hearsay.seen.seen the set whose values the repair sends
---@field state "idle"|"wanted"|"offered"|"waiting"|"comparing"|"sending"|"closed"
---@field wanted? hearsay.gossip.Span the values for the next attempt
---@field taken? hearsay.gossip.Span the values that the current attempt is comparing or sending
---@field attempt? integer the number of the latest attempt that reached the state "sending"
---@field flow? hearsay.flow.Flow the flow control of the latest attempt
---@field sender? hearsay.gossip.Sender sends the missing values; set when the state becomes
---   "sending"
local Repair = {}
Repair.__index = Repair

local repair = {}

local attempts = 0 -- shared by all links, so attempt numbers keep rising if a repair is replaced

---@param link hearsay.gossip.Link
---@return hearsay.gossip.Repair
function repair.new(link)
  return setmetatable({ link = link, set = link.group.whole, state = "idle" }, Repair)
end

--- Adds the versions (from, to] to the range of values that the next repair attempt will cover.
---@param from integer
---@param to integer
---@param needs_turn boolean
function Repair:want(from, to, needs_turn)
  local wanted = self.wanted or { from = from, to = to, needs_turn = needs_turn }
  self.wanted = { from = math.min(from, wanted.from), to = math.max(to, wanted.to),
    needs_turn = needs_turn or wanted.needs_turn }
  if self.state == "idle" then
    self.state = "wanted"
  end
end

---@return boolean # whether the repair is waiting to start. It starts when the policy has sent a
---   message and the peer has acked it
function Repair:is_pending()
  return self.state == "wanted" or self.state == "offered"
end

--- Records that the link is sending an ordinary message, whose ack will start a repair attempt. The
--- link calls this for each such message, and must ask for an immediate ack while `is_pending`.
function Repair:offer()
  if self.state == "wanted" then
    self.state = "offered"
  end
end

--- Starts a repair attempt in a new task, if the repair was waiting for an ack. The link calls this
--- whenever the peer answers an ordinary message with a `link_ack`.
---@param size integer the number of values in the peer's set
function Repair:begin(size)
  if self.state == "offered" then
    local known = self.link.group.mode == "one_set" and self.link.confirmed or 0
    node.spawn(self.run, self, size, known)
  end
end

--- Stops the repair permanently. The link calls this when the peer has restarted.
function Repair:close()
  self.state = "closed"
  if self.sender then
    channel.stop(self.sender)
  end
end

-- Sends `link_compare`, and waits for the reply. Returns nil if the request fails, the repair is
-- closed, or the reply comes from another session of the peer.
---@param ranges integer[]
---@param wait? number seconds that the peer may wait for other nodes' repairs to finish before it
---   replies; nil if this request does not ask for a turn
---@return table?
function Repair:ask(ranges, wait)
  local link = self.link
  local reply = self.state ~= "closed" and node.rpc(link.id, { type = own.types.link_compare,
    kind = link.type, ranges = json.array(ranges), patience = wait },
    link.sender.flow:timeout() + (wait or 0))
  if not reply or self.state == "closed" or reply.session ~= link.theirs then
    return nil
  end
  return reply
end

-- Waits while other nodes may still be repairing our own set. Returns when our set is as large as
-- the peer's, or when no repair has added to it for FILL_GAP seconds. Comparing the sets earlier
-- would be wasteful, since each value that we lack is a difference that takes extra summaries to
-- locate.
---@param size integer the number of values in the peer's set
function Repair:wait_until_filled(size)
  local ours, began_at = turns.of(self.set), node.now()
  while #self.set < size and node.now() - math.max(began_at, ours.filled_at) < FILL_GAP do
    node.sleep(FILL_GAP / 20)
  end
end

--- Sends the first `link_compare`. If other nodes may be repairing the same peer, the request also
--- asks for a turn (permission to send), and is repeated while the peer replies that it is busy.
---@return table? reply has the size and the summary of the peer's set; nil if the request failed
function Repair:wait_for_turn()
  local wait = self.wanted.needs_turn and FIRST_WAIT or nil
  local reply = self:ask(ALL, wait)
  while wait and reply and reply.is_busy do
    wait = math.min(2 * wait, MAX_WAIT)
    reply = self:ask(ALL, wait)
  end
  return reply and math.type(reply.size) == "integer" and reply or nil
end

-- Whether comparing the sets is likely to cost fewer bytes than just sending all values in `span`.
-- At best, a comparison saves sending the values that the peer already has. But it costs about
-- DIFFERENCE_BYTES of hash summaries to locate each value that the peer lacks.
---@param backlog hearsay.Backlog
---@param span hearsay.gossip.Span
---@param unknown integer how many values the peer has besides those that it has confirmed to us
---@return boolean
local function is_worth_comparing(backlog, span, unknown)
  local values, _, bytes = backlog:take(span.from, SAMPLE_BYTES)
  local maybe_there = math.min(span.to - span.from, unknown)
  return maybe_there * bytes / math.max(#values, 1)
    > (span.to - span.from - maybe_there) * DIFFERENCE_BYTES
end

-- Compares the sets, and drops the values that the peer has from the backlog. Returns false if the
-- peer gives no valid answer.
---@param backlog hearsay.Backlog
---@param summary any the peer's summary of its whole set
---@return boolean
function Repair:compare(backlog, summary)
  local open = {}
  backlog:begin()
  if not backlog:compare(ALL, summary, open) then
    return false
  end
  return reconcile.run(backlog, open, function(ranges)
    local reply = self:ask(ranges)
    return reply and reply.summaries
  end)
end

-- Cleans up after a repair attempt that ended before it sent any values. Puts the attempt's range
-- of values back into `wanted`. A new attempt starts when the peer next answers an ordinary message
-- with a `link_ack`.
function Repair:retry_later()
  if self.state == "waiting" or self.state == "comparing" then
    if self.taken then
      self:want(self.taken.from, self.taken.to, self.taken.needs_turn)
    end
    self.state, self.taken = "offered", nil
  end
end

-- Runs one repair attempt, as a task of its own. The state changes here and not in `begin`, because
-- a resource limit may kill the task before it starts. The repair would then be stuck in "waiting".
---@param size integer
---@param known integer
function Repair:run(size, known)
  if self.state == "offered" then
    local _ <close> = scope.on_exit(function() self:retry_later() end)
    self.state = "waiting"
    self:try(size, known)
    self:retry_later()
  end
end

-- Performs a repair attempt: waits for the peer's permission if that is needed, compares the sets
-- if that is worthwhile, and starts sending the missing values. Returns early if the peer does not
-- answer.
---@param size integer the number of values in the peer's set
---@param known integer how many of our values the peer has confirmed
function Repair:try(size, known)
  if self.wanted.needs_turn then
    self:wait_until_filled(size)
  end
  local reply, span = self:wait_for_turn(), assert(self.wanted)
  if not reply then
    return
  end
  self.state, self.taken, self.wanted = "comparing", span, nil
  local flow, previous = self.link.sender.flow, self.flow
  if previous and previous.window.bytes > flow.window.bytes then
    -- The previous attempt reached a larger congestion window than the link's ordinary messages
    -- did, so start from that window.
    flow = previous
  end
  self.flow = flow:fork()
  local sender = senders.new(self.set, self, self.transmit, self.flow)
  if is_worth_comparing(sender.backlog, span, reply.size - known)
    and not self:compare(sender.backlog, reply.summaries) then
    return
  end
  attempts = attempts + 1
  sender.goal, sender.fixed_goal, sender.is_persistent = span.to, span.to, true
  sender:drop(0, span.from)
  self.state, self.attempt, self.sender = "sending", attempts, sender
  self:proceed(sender)
end

---@param sender hearsay.gossip.Sender
function Repair:end_attempt(sender)
  channel.stop(sender)
  self.sender, self.taken, self.state = nil, nil, self.wanted and "wanted" or "idle"
  self.link:publish()
end

-- Sends more of the missing values, or ends the repair attempt if the peer has confirmed them all.
---@param sender hearsay.gossip.Sender
function Repair:proceed(sender)
  channel.fill(sender)
  if sender:is_done() then
    if self.taken.needs_turn then
      node.send(self.link.id, { type = own.types.link_done, kind = self.link.type })
    end
    self:end_attempt(sender)
  end
end

--- Sends the repair's next batch of values, or a probe without values. The fields `from` and
--- `version` describe only a link's ordinary values, so here they give an empty range. The repair's
--- own range is in `link_repair`.
---@param is_probe? boolean
function Repair:transmit(is_probe)
  local link, sender = self.link, assert(self.sender)
  local from = sender.flow.sent
  local values, stamp
  if is_probe then
    values, stamp = senders.NO_VALUES, sender.flow:stamp()
  else
    -- Values after the goal travel in the link's ordinary messages.
    sender:drop(sender.goal, #self.set)
    values, stamp = sender:take()
  end
  local body, position = link:new_body(), link.sender.flow.confirmed
  body.link_repair = { self.attempt, from, sender.flow.sent, self.taken.needs_turn }
  body.values, body.link_stamp = values, stamp
  body.from, body.version = position, position
  node.send(link.id, body)
end

--- Handles the `link_ack` of a repair message. `must_stop` in the ack means that another node is
--- sending the peer the same values. This attempt then ends, and a later attempt takes over its
--- unconfirmed values.
---@param ack table
function Repair:take_ack(ack)
  local sender = self.sender
  if not sender or ack.repair ~= self.attempt then
    return
  end
  sender:confirm(ack.got, ack.stamp)
  if ack.must_stop and not sender:is_done() then
    self:want(sender.confirmed, self.taken.to, true)
    self:end_attempt(sender)
  else
    self:proceed(sender)
  end
end

return repair
