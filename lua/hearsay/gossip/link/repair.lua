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

local ALL = { 1 } -- the range that covers all hashes
local DIFFERENCE_BYTES = 75 -- the estimated bytes of summaries needed to find one difference
local SAMPLE_BYTES = 4096 -- how many bytes of values we sample to estimate their mean size
local FIRST_WAIT, MAX_WAIT = 1, 4 -- seconds that one request waits for a turn
-- Seconds without new values after which a peer's repair of our set counts as over.
local FILL_GAP = 2

--- A range of versions of the whole set.
---@class hearsay.gossip.Span
---@field from integer the span begins after this version
---@field to integer the last version in the span
---@field needs_turn boolean whether other nodes may be about to send the peer the same values

---@class hearsay.gossip.Repair
---@field link hearsay.gossip.Link
---@field set hearsay.seen.seen the whole set
---@field state "idle"|"wanted"|"offered"|"waiting"|"comparing"|"sending"|"closed"
---@field wanted? hearsay.gossip.Span the values for the next attempt
---@field taken? hearsay.gossip.Span the values that the current attempt is comparing or sending
---@field attempt? integer the number of the latest attempt that reached the state "sending"
---@field flow? hearsay.flow.Flow the flow control of the latest attempt
---@field sender? hearsay.gossip.Sender sends the parts; set when the state becomes "sending"
local Repair = {}
Repair.__index = Repair

local repair = {}

local attempts = 0 -- shared by all links, so attempt numbers keep rising if a repair is replaced

---@param link hearsay.gossip.Link
---@return hearsay.gossip.Repair
function repair.new(link)
  return setmetatable({ link = link, set = link.group.whole, state = "idle" }, Repair)
end

--- Widens the span of the next attempt to include the versions (from, to].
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

---@return boolean # whether the repair is waiting for a message of the policy, or for its ack
function Repair:is_pending()
  return self.state == "wanted" or self.state == "offered"
end

--- The link calls this for each message with news. While the repair is pending, that message must
--- ask for an ack, because the ack starts the attempt.
function Repair:offer()
  if self.state == "wanted" then
    self.state = "offered"
  end
end

--- Starts an attempt in a new task if the state is "offered". The link calls this for each
--- `link_ack` of news.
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
---@param wait? number seconds that the request may wait for a turn; nil if it asks for none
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

-- Waits until our set is as large as the peer's, or no repair has added to it for FILL_GAP seconds.
-- A peer with a larger set may be about to repair ours, and comparing before that would cost a
-- summary for each value that we lack.
---@param size integer the number of values in the peer's set
function Repair:wait_until_filled(size)
  local ours, began_at = turns.of(self.set), node.now()
  while #self.set < size and node.now() - math.max(began_at, ours.filled_at) < FILL_GAP do
    node.sleep(FILL_GAP / 20)
  end
end

--- Asks the peer for a turn, if the span needs one, and repeats the request while the peer is busy.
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

-- Whether comparing the sets is likely to cost fewer bytes than sending the whole span. At best a
-- comparison saves the values that the peer may have. It costs summaries for each of the others.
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

-- If an attempt has ended before it could send, returns its span to `wanted`. The ack of the
-- policy's next probe starts another attempt.
function Repair:retry_later()
  if self.state == "waiting" or self.state == "comparing" then
    if self.taken then
      self:want(self.taken.from, self.taken.to, self.taken.needs_turn)
    end
    self.state, self.taken = "offered", nil
  end
end

-- Runs an attempt as a task. The state leaves "offered" here and not in `begin`, because a limit of
-- the node may end the task before it starts.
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

-- Waits for a turn if the span needs one, compares the sets if that is worthwhile, and sends the
-- first parts. Returns early if the peer does not answer.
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
    flow = previous -- the previous attempt has grown a larger window than the news has
  end
  self.flow = flow:fork()
  local sender = senders.new(self.set, self, self.transmit, self.flow)
  if is_worth_comparing(sender.backlog, span, reply.size - known)
    and not self:compare(sender.backlog, reply.summaries) then
    return
  end
  attempts = attempts + 1
  sender.goal, sender.is_persistent = span.to, true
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

-- Sends more parts, or ends the attempt when the peer has confirmed the whole span.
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

--- Sends the next part, or a probe. The message's `from` and `version` are equal, since a part
--- carries no news.
---@param is_probe? boolean
function Repair:transmit(is_probe)
  local link, sender = self.link, assert(self.sender)
  local from = sender.flow.sent
  local values, stamp
  if is_probe then
    values, stamp = senders.NO_VALUES, sender.flow:stamp()
  else
    sender:drop(sender.goal, #self.set) -- later values are news
    values, stamp = sender:take()
  end
  local body, position = link:new_body(), link.sender.flow.confirmed
  body.link_repair = { self.attempt, from, sender.flow.sent, self.taken.needs_turn }
  body.values, body.link_stamp = values, stamp
  body.from, body.version = position, position
  node.send(link.id, body)
end

--- Handles the `link_ack` of a part. `must_stop` means that another node is sending the peer the
--- same values. The attempt then ends, and its unconfirmed values wait for another turn.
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
