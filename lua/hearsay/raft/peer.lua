-- What a leader knows of one follower, and what it sends to it, under hearsay.flow.
--
-- The flow counts entries. If the follower needs entries that are gone, it counts the bytes of a
-- snapshot instead, until the follower has all of them (section 7).
--
--     the answer has   which means                              and the flow
--     match            both logs agree up to there              is confirmed, or leaves a snapshot
--     conflict         they disagree before the append          goes back
--     received         the follower has so many snapshot bytes  is confirmed
--     is_stopped       it takes nothing: see raft.checksums     waits, as for a silent follower

local facts = require "hearsay.raft.facts"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.own"
local tally = require "hearsay.raft.tally"
local text_parts = require "hearsay.text_parts"

---@class raft.Peer
---@field id string
---@field replication table see hearsay.raft.replication
---@field server table see hearsay.raft
---@field flow hearsay.flow.Flow
---@field snapshot? raft.Snapshot the one under way; it stays when the leader makes a newer one
---@field since number the stamp of the last change of course; older answers do not move the flow
---@field sent_at number
---@field heard_at number
---@field echo? number the stamp of the newest append that it has answered
---@field stored integer its disk has the log up to here
---@field is_joining boolean whether it must not be counted: see hearsay.raft.rejoin
---@field joining_at number the stamp of the moment at which it last said so. Answers come in any
--- order, and only an append that is sent later is sure to meet that disk or a newer one
---@field match integer the last entry that it has confirmed while it counted toward a majority
---@field checked [integer, integer] the range of entries for which it has checksums
---@field compared_at number when a round last brought it a checksum. One a heartbeat is enough
---@field is_stopped boolean whether it takes no entries, since it differed from a leader
---@field dissent raft.Dissent|false its last comparison, if that has found a difference
---@field differs_at integer the end of the first range of those comparisons
---@field agreed integer the end of the last range in which it does not
---@field answered integer the highest round that it has answered, and that counts
---@field counted_at number when it was last heard, and counted
local Peer = {}
Peer.__index = Peer

local peer = {}

---@param replication table
---@param id string
---@return raft.Peer
function peer.new(replication, id)
  local self = setmetatable({
    id = id, replication = replication, server = replication.server, flow = flow.new(),
    since = -math.huge, sent_at = -math.huge, heard_at = node.now(), stored = 0,
    is_joining = false, joining_at = -math.huge, match = 0, answered = 0, counted_at = node.now(),
    checked = { 0, 0 }, compared_at = -math.huge, is_stopped = false, dissent = false, agreed = 0,
    differs_at = 0,
  }, Peer)
  self.flow:rewind(self.server.log:last())
  return self
end

--- Whether it has not answered for an election time-out. Then it gets only heartbeats.
---@return boolean
function Peer:is_silent()
  return node.now() - self.heard_at > math.max(self.server.timing.election, self.flow:timeout(0))
end

--- Notes a sign that it follows this leader.
function Peer:hear()
  self.heard_at = node.now()
  if not self.is_joining then
    self.counted_at = self.heard_at
  end
end

---@param self raft.Peer
---@param snapshot? raft.Snapshot
---@param position integer
local function change_course(self, snapshot, position)
  self.snapshot, self.since = snapshot, self.flow:stamp()
  self.flow:rewind(position)
end

---@param self raft.Peer
---@param stamp number of the append
---@param reply table
local function note_progress(self, stamp, reply)
  local log = self.server.log
  if reply.match then
    self.stored = math.max(self.stored, reply.match)
    self.match = math.max(self.match, reply.is_joining and 0 or reply.match)
    if not self.snapshot then
      self.flow:confirm(reply.match, stamp)
    elseif reply.match >= self.snapshot.index then
      change_course(self, nil, reply.match)
    end
  elseif reply.received and self.snapshot then
    self.flow:confirm(reply.received, stamp)
  elseif reply.conflict and not self.snapshot then
    local position = math.max(0, math.min(reply.conflict - 1, log:last()))
    self.stored = math.min(self.stored, position) -- less only if its disk was replaced
    self.match = math.min(self.match, position)
    change_course(self, nil, position)
  end
end

---@param self raft.Peer
local function note_new_disk(self)
  self.stored = self.is_joining and self.stored or 0
  self.is_joining, self.joining_at, self.match = true, self.flow:stamp(), 0
end

---@param self raft.Peer
---@param body table
---@param reply table
local function note_checksum(self, body, reply)
  self.checked, self.is_stopped = reply.checked or self.checked, reply.is_stopped == true
  if body.checksum and reply.is_same ~= nil then
    self.differs_at = self.dissent and self.differs_at or body.checksum[2]
    self.dissent = not reply.is_same and { range = body.checksum, changes = reply.changes or 0 }
    self.agreed = reply.is_same and math.max(self.agreed, body.checksum[2]) or 0
    tally.count(self.replication, body.checksum)
    if reply.has_other_results then
      self.server.machine.checksums:warn(body.checksum, self.id)
      self.replication.state_checks:want(body.checksum)
    end
  end
end

--- The leader's checksum of the entries that the follower can compare once it has those up to an
--- index.
---@param last integer
---@return raft.Range?
function Peer:checksum(last)
  return self.dissent and tally.disputed(self.replication)
    or self.server.machine.checksums:range(self.checked[1],
      self.is_stopped and self.checked[2] or last)
end

-- Sends an append, and takes the answer.
---@param self raft.Peer
---@param body table
---@param round integer
local function exchange(self, body, round)
  local server, replication = self.server, self.replication
  local began, is_light = node.now(), replication.intake.changes:is_light()
  local reply = node.rpc(self.id, body, server.timing:patience())
  if not reply then
    return
  elseif is_light then
    server.timing:sample(self.id, node.now() - began)
  end
  server:see_term(reply.term)
  if not replication:is_current() then
    return
  end
  local match = self.match
  self.echo = math.max(self.echo or body.stamp, body.stamp)
  note_checksum(self, body, reply)
  if reply.is_stopped then
    return
  elseif reply.is_joining then
    note_new_disk(self)
  elseif body.stamp < self.joining_at then
    return -- perhaps the answer of the disk before
  else
    self.is_joining, self.answered = false, math.max(self.answered, round)
  end
  if body.stamp > self.since then
    note_progress(self, body.stamp, reply)
  end
  if node.is_checked and self.match > match then
    facts.counted(server, self.id, self.match)
  end
  self:hear()
  replication:count()
  self:fill()
end

-- Sends the next entries, or bytes of the snapshot, that fit `room`; for 0, a heartbeat.
---@param self raft.Peer
---@param room integer
local function send(self, room)
  local server, log, snapshot = self.server, self.server.log, self.snapshot
  local from, limit, timing = self.flow.sent, math.min(room, server:limit()), server.timing
  local last, bytes = from, 0
  local body = { type = own.types.raft_append, term = server.term, commit = server.commit,
    stored = self.stored, echo = self.echo,
    round_ms = math.floor(1000 * math.max(timing.network, timing:median(self.id) or 0)) }
  if snapshot then
    local text = room > 0 and text_parts.at(log.snapshots:read(snapshot, from), 0, limit) or ""
    last, bytes = from + #text, #text
    body.prev_index, body.prev_term, body.entries = snapshot.index, snapshot.term, json.array()
    body.prev_time_us = snapshot.time_us
    body.part = { offset = from, total = snapshot.size, text = text }
  else
    if room > 0 then
      last, bytes = log:last_within(from + 1, limit, self.replication.released)
    end
    body.prev_index, body.prev_term = from, log:term_at(from)
    body.entries = log:slice(from + 1, last)
  end
  if node.now() - self.compared_at >= timing.heartbeat or self.is_stopped
    or server.machine.checksums.doubt then
    body.checksum, self.compared_at = self:checksum(snapshot and 0 or last), node.now()
    body.verdict = self.is_stopped and tally.verdict(self) or nil
  end
  body.stamp = room > 0 and self.flow:record(last, bytes) or self.flow:stamp()
  self.sent_at = node.now()
  node.spawn(exchange, self, body, self.replication.round)
end

--- Sends what the flow has room for.
---@return boolean has_sent
function Peer:fill()
  local log, has_sent = self.server.log, false
  if not self.snapshot and self.flow.sent < log.base then
    change_course(self, log.snapshot, 0)
  end
  local last = self.snapshot and self.snapshot.size or self.replication.released
  while self.flow.sent < last and self.flow:room() > 0 and not self:is_silent() do
    send(self, self.flow:room())
    has_sent = true
  end
  return has_sent
end

--- Sends its share of a round: the new entries, or else a heartbeat.
---@param heartbeat number seconds between the messages to a silent peer
function Peer:run_round(heartbeat)
  if not self:fill() and (not self:is_silent() or node.now() - self.sent_at > heartbeat / 2) then
    send(self, 0)
  end
end

--- Prepares for a new snapshot of the leader. A silent peer will get that one.
---@return integer? index after which it needs the entries; nil if it is silent
function Peer:needs()
  if not self:is_silent() then
    return self.snapshot and self.snapshot.index or self.flow.confirmed
  elseif self.snapshot then
    change_course(self, nil, 0)
  end
end

return peer
