--- A link's repair: finds out which of many old values the peer lacks, and sends them beside the
--- news. One run of the peer has one of these.
---
---     idle --want--> wanted --the peer answers--> waiting --> comparing --> sending --> idle
---                      ^                             |            |            |
---                      '-----------------------------'------------'------------'
---                        no answer, another node is faster, or more is wanted
---
---     wanted      each message of the link asks for an answer
---     waiting     for this node's own repair, and then for a turn (hearsay.gossip.link_turns)
---     comparing   the two sets, unless their sizes show that the peer lacks nearly all
---     sending     the difference, with a sender and a window of its own
---
--- Invariants:
---
--- * Each value that the link has handed over is in `wanted`, in `taken`, or at the peer.
--- * `taken` is set while it compares or sends. It is cleared when the peer has confirmed all of
---   it, and otherwise goes back into `wanted`.
--- * A repair that is closed sends nothing more.

local channel = require "hearsay.channel"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.own"
local reconcile = require "hearsay.gossip.reconcile"
local scope = require "hearsay.scope"
local senders = require "hearsay.gossip.link_sender"
local turns = require "hearsay.gossip.link_turns"

local ALL = { 1 } -- the range of all hashes
local DIFFERENCE_BYTES = 75 -- the summaries that finding one difference takes
local SAMPLE_BYTES = 4096 -- of values, to estimate their size
local FIRST_PATIENCE, MAX_PATIENCE = 1, 4 -- seconds that one request waits for a turn
local FILL_GAP = 2 -- seconds without a part, after which this node's own repair counts as over

---@class hearsay.gossip.Range
---@field from integer a version
---@field to integer
---@field needs_turn boolean whether other nodes may be about to send the peer the same values

--- What a repair needs of its link.
---@class hearsay.gossip.repair.Link
---@field id string
---@field theirs integer the peer's session
---@field type string of its messages, by which the peer finds its set
---@field sender hearsay.gossip.Sender of its news
---@field send_part fun(self: hearsay.gossip.repair.Link, values: any[], stamp: number, part: table)
---@field publish fun(self: hearsay.gossip.repair.Link)

---@class hearsay.gossip.Repair: hearsay.gossip.Carrier
---@field link hearsay.gossip.repair.Link
---@field set hearsay.seen.seen
---@field state "idle"|"wanted"|"waiting"|"comparing"|"sending"|"closed"
---@field is_offered? boolean whether the policy has sent a message since it became wanted
---@field wanted? hearsay.gossip.Range
---@field taken? hearsay.gossip.Range
---@field number integer of the latest range that was taken
---@field flow? hearsay.flow.Flow of the latest range
---@field sender? hearsay.gossip.Sender while it sends
local Repair = {}
Repair.__index = Repair

local repair = {}

local count = 0 -- of the ranges that this node has taken

---@param link hearsay.gossip.repair.Link
---@param set hearsay.seen.seen
---@return hearsay.gossip.Repair
function repair.new(link, set)
  return setmetatable({ link = link, set = set, state = "idle", number = 0 }, Repair)
end

--- Takes over the values from one version to another.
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

--- Call it for each message with news. Returns whether that must ask for an answer.
---@return boolean
function Repair:offer()
  self.is_offered = self.state == "wanted"
  return self.is_offered
end

--- Ends it for good, since the peer has restarted.
function Repair:close()
  self.state = "closed"
  if self.sender then
    channel.stop(self.sender)
  end
end

-- Returns the peer's reply, or nil. With `patience` the request asks for a turn.
---@param self hearsay.gossip.Repair
---@param ranges integer[]
---@param patience? number seconds
---@return table?
local function ask(self, ranges, patience)
  local link = self.link
  local reply = self.state ~= "closed" and node.rpc(link.id, { type = own.types.link_compare,
    kind = link.type, ranges = json.array(ranges), patience = patience },
    link.sender.flow:timeout() + (patience or 0))
  return self.state ~= "closed" and reply and reply.session == link.theirs and reply or nil
end

-- A peer with a larger set may be about to fill ours. Comparing before that would cost a summary
-- for each value that we lack.
---@param self hearsay.gossip.Repair
---@param size integer of the peer's set
local function wait_until_filled(self, size)
  local ours, began_at = turns.of(self.set), node.now()
  while #self.set < size and node.now() - math.max(began_at, ours.filled_at) < FILL_GAP do
    node.sleep(FILL_GAP / 20)
  end
end

-- Returns the peer's size and the summary of its set, once it is our turn.
---@param self hearsay.gossip.Repair
---@return table? reply
local function wait_for_turn(self)
  local patience = self.wanted.needs_turn and FIRST_PATIENCE or nil
  local reply = ask(self, ALL, patience)
  while patience and reply and reply.is_busy do
    patience = math.min(2 * patience, MAX_PATIENCE)
    reply = ask(self, ALL, patience)
  end
  return reply and math.type(reply.size) == "integer" and reply or nil
end

-- Whether the values that the peer may have cost more than finding those that it must lack.
---@param sender hearsay.gossip.Sender
---@param range hearsay.gossip.Range
---@param others integer the peer's values beside those that it is known to have
---@return boolean
local function is_worth_comparing(sender, range, others)
  local values, _, bytes = sender.backlog:take(range.from, SAMPLE_BYTES)
  local maybe_there = math.min(range.to - range.from, others)
  return maybe_there * bytes / math.max(#values, 1)
    > (range.to - range.from - maybe_there) * DIFFERENCE_BYTES
end

-- Drops the values that the peer has. Returns false if it does not answer.
---@param self hearsay.gossip.Repair
---@param backlog hearsay.Backlog
---@param summary any of the peer's whole set
---@return boolean
local function compare(self, backlog, summary)
  local open = {}
  backlog:begin()
  if not backlog:compare(ALL, summary, open) then
    return false
  end
  return reconcile.run(backlog, open, function(ranges)
    local reply = ask(self, ranges)
    return reply and reply.summaries
  end)
end

-- Sends more, or ends when the peer has all.
---@param self hearsay.gossip.Repair
local function proceed(self)
  local sender = assert(self.sender)
  channel.fill(sender)
  if sender:state() == "idle" then
    channel.stop(sender)
    if self.taken.needs_turn then
      node.send(self.link.id, { type = own.types.link_done, kind = self.link.type })
    end
    self.sender, self.taken, self.state = nil, nil, self.wanted and "wanted" or "idle"
    self.link:publish()
  end
end

---@param self hearsay.gossip.Repair
local function give_up(self)
  if self.state == "waiting" or self.state == "comparing" then
    if self.taken then
      self:want(self.taken.from, self.taken.to, self.taken.needs_turn)
    end
    self.state, self.taken, self.is_offered = "wanted", nil, true -- the policy probes later
  end
end

---@param self hearsay.gossip.Repair
---@param size integer
---@param known integer
local function run(self, size, known)
  local _ <close> = scope.on_exit(function() give_up(self) end)
  if self.wanted.needs_turn then
    wait_until_filled(self, size)
  end
  local reply, range = wait_for_turn(self), assert(self.wanted)
  if not reply then
    return
  end
  self.state, self.taken, self.wanted = "comparing", range, nil
  local flow, earlier = self.link.sender.flow, self.flow
  if earlier and earlier.window > flow.window then -- it has seen more of the link
    flow = earlier
  end
  self.flow = flow:fork()
  local sender = senders.new(self.set, self, self.flow)
  if is_worth_comparing(sender, range, reply.size - known)
    and not compare(self, sender.backlog, reply.summaries) then
    return
  end
  count = count + 1
  sender.goal, sender.is_persistent = range.to, true
  sender:drop(0, range.from)
  self.state, self.number, self.sender = "sending", count, sender
  proceed(self)
end

--- Begins, if it is wanted. Call it when the peer has answered.
---@param size integer of the peer's set
---@param known integer how many of our values the peer is known to have
function Repair:begin(size, known)
  if self.state == "wanted" and self.is_offered then
    node.spawn(run, self, size, known)
    self.state, self.is_offered = "waiting", false
  end
end

---@param is_probe? boolean
function Repair:carry(is_probe)
  local sender = assert(self.sender)
  local flow = sender.flow
  local from, values, stamp = flow.sent, senders.NO_VALUES, nil
  if not is_probe then
    sender:drop(sender.goal, #self.set) -- later values are news
    values, stamp = sender:take()
  end
  self.link:send_part(values, stamp or flow:stamp(),
    { self.number, from, flow.sent, self.taken.needs_turn })
end

--- Takes the acknowledgement of a part.
---@param number integer of its repair
---@param got integer
---@param stamp? number
---@param must_stop? boolean whether the peer gets these values faster from another node
function Repair:confirm(number, got, stamp, must_stop)
  local sender, taken = self.sender, self.taken
  if self.state ~= "sending" or number ~= self.number or not sender or not taken then
    return
  end
  sender:confirm(got, stamp)
  if must_stop and sender:state() ~= "idle" then
    channel.stop(sender)
    self:want(sender.confirmed, taken.to, true)
    self.sender, self.taken, self.state = nil, nil, "wanted"
  else
    proceed(self)
  end
end

return repair
