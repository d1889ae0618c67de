-- The leader's view of one follower (`nextIndex` and `matchIndex` in the paper). It sends entries
-- to that follower, as many as hearsay.flow allows.
--
-- The flow's position is normally a log index. If the follower needs entries that a snapshot has
-- replaced, the position is a byte offset in that snapshot until the follower has all of it
-- (section 7).
--
-- A field of the follower's ack tells the leader what to do next:
--
--     field           meaning                                      the leader
--     match           The logs are equal up to this index.         continues with entries
--     conflict        The logs differ before the sent entries.     resends from this index
--     received        The follower has this many snapshot bytes.   continues with the snapshot
--     needs_snapshot  The leader's log contradicts its state.      sends a snapshot
--     snapshot_from   That snapshot must reach this index.         takes a newer one if needed
--
-- Each append has a "stamp": the leader's time, made strictly increasing. The leader compares
-- stamps to recognize acks of outdated appends.

local background = require "hearsay.raft.protocol.background"
local host = require "hearsay.host"
local facts = require "hearsay.raft.protocol.facts"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local text_parts = require "hearsay.internal.text_parts"

---@class raft.Peer
---@field id string The follower's id.
---@field replication raft.Replication The leader's state for the current term.
---@field server raft.Server The leader.
---@field flow hearsay.flow.Flow Limits the bytes in flight, and provides a strictly increasing
---  timestamp ("stamp") for each append.
---@field snapshot? raft.Snapshot The snapshot being sent. A newer snapshot does not replace it.
---@field rewound_at number The timestamp at which the leader last reset its send position for this
---  follower. Acks of appends that were sent before then do not change the position.
---@field sent_at number The time when the last append was sent.
---@field active_at number The time when the last ack or request arrived from the follower.
---@field voter_active_at number Like `active_at`, but not updated while the follower cannot vote
---  because it has a new disk.
---@field echo? number The timestamp of the newest append that the follower has acked.
---@field stored integer The last index that the follower has acked, even if its acks do not count
---  toward a majority yet.
---@field match integer The last acked index that counts toward a majority. It is 0 while
---  `is_joining` is true.
---@field acked_round integer The latest round of heartbeats that the follower has acked. Acks with
---  `is_joining` do not count.
---@field is_joining boolean The follower has a new disk, so its acks do not count toward a
---  majority: see hearsay.raft.protocol.rejoin.
---@field joining_at number The timestamp at which the last ack with `is_joining` arrived. Acks of
---  older appends may describe the follower's old disk.
---@field fingerprint? string That of the follower's script. This and the next four fields are from
---  its newest ack.
---@field lacks? raft.Lack What it waits for in a deployment.
---@field applied? integer How far its state goes, if it waits.
---@field is_stopping? boolean
---@field wants_vote? boolean It asks for a vote on the servers' states.
---@field offer? integer The index of the snapshot that the leader offers it.
---@field was_tried? boolean The leader has already tried to hand over to this follower.
local Peer = {}
Peer.__index = Peer

local peer = {}

---@param replication raft.Replication
---@param id string
---@return raft.Peer
function peer.new(replication, id)
  local self = setmetatable({
    id = id, replication = replication, server = replication.server, flow = flow.new(),
    rewound_at = -math.huge, sent_at = -math.huge, active_at = node.now(),
    voter_active_at = node.now(), stored = 0, match = 0, acked_round = 0, is_joining = false,
    joining_at = -math.huge,
  }, Peer)
  self.flow:rewind(self.server.log:last())
  return self
end

--- Whether the follower has been inactive for longer than both the election timeout and the
--- retransmission timeout of hearsay.flow. A silent follower gets only heartbeats.
---@return boolean
function Peer:is_silent()
  return node.now() - self.active_at
    > math.max(self.server.timing.election_timeout, self.flow:timeout(0))
end

--- Notes that the follower has sent an ack or a request in this term.
function Peer:mark_active()
  self.active_at = node.now()
  if not self.is_joining then
    self.voter_active_at = self.active_at
  end
end

-- Resumes sending after `position`: a byte offset if a snapshot is given, and otherwise a log
-- index.
---@param self raft.Peer
---@param snapshot? raft.Snapshot
---@param position integer
local function rewind(self, snapshot, position)
  self.snapshot, self.rewound_at = snapshot, self.flow:stamp()
  self.flow:rewind(position)
end

-- Updates the follower's position from an ack: see the table at the top of this file.
---@param self raft.Peer
---@param stamp number the timestamp of the append that was acked
---@param reply table
local function note_progress(self, stamp, reply)
  local log = self.server.log
  if reply.match then
    self.stored = math.max(self.stored, reply.match)
    self.match = math.max(self.match, reply.is_joining and 0 or reply.match)
    if not self.snapshot then
      self.flow:confirm(reply.match, stamp)
    elseif reply.match >= self.snapshot.index then
      rewind(self, nil, reply.match)
    end
  elseif reply.received and self.snapshot then
    self.flow:confirm(reply.received, stamp)
  elseif reply.needs_snapshot and (not self.snapshot or reply.snapshot_from) then
    self.stored, self.match = 0, 0
    if log.snapshot.index >= (reply.snapshot_from or 1) then
      rewind(self, log.snapshot, 0)
    else
      self.server.machine:want_snapshot()
      self.server.machine:advance()
    end
  elseif reply.conflict and (not self.snapshot or reply.conflict > self.snapshot.index) then
    local position = math.max(0, math.min(reply.conflict - 1, log:last()))
    self.stored = math.min(self.stored, position) -- decreases only if the follower lost data
    self.match = math.min(self.match, position)
    rewind(self, nil, position)
  end
end

---@param self raft.Peer
local function note_new_disk(self)
  self.stored = self.is_joining and self.stored or 0
  self.is_joining, self.joining_at, self.match = true, self.flow:stamp(), 0
end

-- Sends an append, and handles its ack.
---@param self raft.Peer
---@param body table
---@param round integer
local function exchange(self, body, round)
  host.will_retry()
  local server, replication = self.server, self.replication
  local began, is_light = node.now(), replication.intake.changes:is_light()
  local reply = background.rpc(self.id, body, server.timing:rpc_timeout())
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
  if self.echo == body.stamp then
    self.fingerprint, self.lacks, self.applied = reply.fingerprint, reply.lacks, reply.applied
    self.is_stopping, self.wants_vote = reply.is_stopping, reply.wants_vote
  end
  if reply.is_joining then
    note_new_disk(self)
  elseif body.stamp < self.joining_at then
    return -- this ack may be from the follower's old disk
  else
    self.is_joining, self.acked_round = false, math.max(self.acked_round, round)
  end
  if body.stamp > self.rewound_at then
    note_progress(self, body.stamp, reply)
  end
  if node.is_checked and self.match > match then
    facts.counted(server, self.id, self.match)
  end
  self:mark_active()
  replication:count()
  self:fill()
end

-- Sends one append with as many entries or snapshot bytes as fit into `room` bytes. If `room` is 0,
-- the append is a heartbeat.
---@param self raft.Peer
---@param room integer
local function send(self, room)
  local server, log, snapshot = self.server, self.server.log, self.snapshot
  local from, limit, timing = self.flow.sent, math.min(room, server:limit()), server.timing
  local last, bytes = from, 0
  local body = { type = own.types.raft_append, term = server.term, commit = server.commit,
    stored = self.stored, echo = self.echo,
    round_ms = math.floor(1000 * math.max(timing.quorum_rtt, timing:median(self.id) or 0)) }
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
    body.prev_time_us = log.journal and log:time_at(from)
    body.entries = log:slice(from + 1, last)
  end
  body.offer, body.waits = self.offer, self.replication.guards:is_waiting() or nil
  if server.machine.schedule:next_us() then
    body.time_us = log.clock:now_us()
  end
  body.stamp = room > 0 and self.flow:record(last, bytes) or self.flow:stamp()
  self.sent_at = node.now()
  node.spawn(exchange, self, body, self.replication.round)
end

--- Sends entries or parts of the snapshot for as long as flow control allows.
---@return boolean has_sent
function Peer:fill()
  local log, has_sent = self.server.log, false
  if not self.snapshot and self.flow.sent < log.base then
    rewind(self, log.snapshot, 0)
  end
  if self.snapshot and self.replication.guards:is_outvoted() then
    return false -- the snapshot may have the outvoted state
  end
  local last = self.snapshot and self.snapshot.size or self.replication.released
  while self.flow.sent < last and self.flow:room() > 0 and not self:is_silent() do
    send(self, self.flow:room())
    has_sent = true
  end
  return has_sent
end

--- Sends the follower the new entries of a round, or else a heartbeat.
---@param heartbeat number the heartbeat interval in seconds; a silent follower gets at most two
---  heartbeats per interval
function Peer:run_round(heartbeat)
  if not self:fill() and (not self:is_silent() or node.now() - self.sent_at > heartbeat / 2) then
    send(self, 0)
  end
end

--- Returns how much of the log the leader should keep for this follower when it compacts. The
--- leader keeps nothing for a follower that has stopped answering. It abandons any snapshot
--- transfer to that follower, and later sends it the new snapshot.
---@return integer? index the follower needs the entries after this index; nil if it is silent
function Peer:needs()
  if not self:is_silent() then
    return self.snapshot and self.snapshot.index or self.flow.confirmed
  elseif self.snapshot then
    rewind(self, nil, 0)
  end
end

return peer
