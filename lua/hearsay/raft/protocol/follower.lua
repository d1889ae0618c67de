--- A follower writes the entries of the leader to disk before it answers (section 5.3). It takes a
-- snapshot in parts, and installs it when it is whole (figure 13). Appends that have overtaken an
-- earlier one wait for it.
--
-- After a restore from copies of different moments, the leader may lack entries that this server
-- has applied. So an ack covers only entries that were compared with this leader's. If those
-- contradict the state, the server stops using it, and asks for the leader's snapshot. But if the
-- group has committed that state since this server started, the server ignores the leader instead.
--
-- An outvoted server (see hearsay.raft.guards) also asks for the leader's snapshot. That
-- snapshot must cover its commit index, since an older one could replace entries that it has acked.
-- A server that waits for a deployment asks for the snapshot that the leader offers. That one is
-- newer than its own, so the log keeps the entries after it.
-- @module hearsay.raft.protocol.follower

local codec = require "hearsay.raft.protocol.codec"
local errors = require "hearsay.errors"
local messages = require "hearsay.raft.protocol.messages"
local node = require "hearsay"

local MAX_EARLY = 256 -- appends
-- The version of the protocol. Every ack must have it, since a leader of the previous release
-- reads it during an upgrade.
local VERSION = 3

---@class raft.Follower
---@field leader_commit integer The highest commit index that the last leader has sent.
---@field has_seen_commit boolean In this run, an entry was committed in its own term.
local Follower = {}
Follower.__index = Follower

local follower = {}

--- Answers leaders.
-- @tparam table server see hearsay.raft.server
-- @tparam table guards see hearsay.raft.guards
function follower.start(server, guards)
  local self = setmetatable({
    server = server,
    guards = guards,
    leader_commit = 0,
    term = nil, -- of the leader that the other fields are about
    match = nil, -- the logs are known to agree up to here
    is_contradicted = false, -- it takes only a snapshot
    snapshot_from = nil, -- it takes only a snapshot that reaches this index, to repair its state
    has_seen_commit = false,
    ignored_term = false,
    draft = nil, -- of its snapshot. Parts of two leaders are never mixed: their texts may differ
    early = {}, -- a list of appends
  }, Follower)
  messages.on("raft_append", function(id, body) return self:on_append(id, body) end)
  return self
end

-- Whether an entry of the leader rules out one that is committed here.
function Follower:contradicts(index, term, time_us)
  local log = self.server.log
  if index < log.base then
    return term > log:term_at(log.base)
  end
  return index <= self.server.commit and not log:has(index, term, time_us)
end

-- Compares an append with the committed entries.
function Follower:compare(body)
  local server, prev = self.server, body.prev_index
  local differs = self:contradicts(prev, body.prev_term, body.prev_time_us)
  for i = 1, math.min(#body.entries, server.commit - prev) do
    local entry = body.entries[i]
    differs = differs or self:contradicts(prev + i, codec.term(entry), codec.time_us(entry))
  end
  if differs and self.has_seen_commit then
    self.ignored_term = body.term
    error("raft: a leader contradicts a committed entry, so this node ignores that leader", 0)
  elseif differs and not self.is_contradicted then
    server.machine:halt("has a state that the leader contradicts, and waits for the leader's")
    self.is_contradicted, self.match = true, nil
    node.log("hearsay: warning raft: the leader contradicts this node's state at entry %d, as "
      .. "after a restore from different copies. This node takes the leader's state", server.commit)
  end
end

-- Whether nothing is missing before the entries of an append.
function Follower:agrees(body)
  local log, prev = self.server.log, body.prev_index
  return not self.is_contradicted and not self.snapshot_from
    and (prev < log.base or log:has(prev, body.prev_term, body.prev_time_us))
end

-- Whether an append has a part of a snapshot that this server may install.
function Follower:has_usable_part(body)
  return body.part ~= nil and body.prev_index >= (self.snapshot_from or 0)
end

-- The bytes here of the snapshot that a part belongs to.
function Follower:received(body)
  local draft = self.draft
  local is_same = draft and draft == self.server.log.snapshots.draft
    and draft.index == body.prev_index
  return is_same and draft.size or 0
end

-- Stores the new bytes of a part. Returns false if bytes before it are missing.
function Follower:take_part(body)
  local snapshots, part, size = self.server.log.snapshots, body.part, self:received(body)
  if self.draft and body.prev_index < self.draft.index then
    return true -- the leader has gone on to a newer snapshot
  elseif part.offset > size then
    return false
  elseif part.offset + #part.text > size then
    if size == 0 then
      self.draft = snapshots:begin(body.prev_index, body.prev_term, body.prev_time_us or 0)
    end
    snapshots:add(part.offset == size and part.text or part.text:sub(size - part.offset + 1))
  end
  if part.total > 0 and self:received(body) == part.total then
    self.server:restore(self.draft)
    self.match, self.is_contradicted, self.snapshot_from = body.prev_index, false, nil
  end
  return true
end

-- Takes the entries or the part of an append. Returns false if something before them is missing.
function Follower:take(body)
  local server = self.server
  if not self.match or self.match < server.commit then
    self:compare(body)
  end
  if not self:agrees(body) then
    return self:has_usable_part(body) and self:take_part(body)
  end
  -- A sealed log (hearsay.raft.protocol.handover) still grows for this server's own requests.
  local is_closed = server.is_sealed and not next(server.requests.open)
  local entries = is_closed and {} or body.entries
  local changed = server.log:merge(body.prev_index, entries)
  assert(not changed or changed > server.commit, "raft: a leader contradicts a committed entry")
  server.requests:logged(entries)
  local last = body.prev_index + #entries
  if last >= server.log.base then
    self.match = math.max(self.match or 0, last)
  end
  return true
end

function Follower:take_in_order(body)
  local early = self.early
  if not self:take(body) then
    local is_next_soon = body.part and body.part.text ~= "" or self.match and body.entries[1]
    if is_next_soon then
      table.insert(early, body)
    end
    if #early > MAX_EARLY then
      table.remove(early, 1)
    end
    return
  end
  local i = 1
  while early[i] do
    if self:take(early[i]) then
      table.remove(early, i)
      i = 1
    else
      i = i + 1
    end
  end
end

-- Becomes a follower of the sender of an append, which leads in the current term.
function Follower:accept_leader(id, body)
  local server = self.server
  if body.term ~= self.term then
    self.term, self.match, self.draft, self.early = body.term, nil, nil, {}
    self.leader_commit, self.snapshot_from = 0, nil
  end
  if self.snapshot_from and server.log.snapshot.index > self.snapshot_from then
    self.snapshot_from = nil -- the offered snapshot may now be older than the start of the log
  end
  local from = not self.snapshot_from
    and self.guards:wanted_snapshot(id, self.leader_commit, body.offer)
  if from then
    self.snapshot_from, self.match, self.draft = from, nil, nil
  end
  if body.stamp then
    self.guards:note_leader(body.waits)
    server.requests:set_leader_clock(body.term, body.stamp, body.echo)
    server.timing:set_quorum_rtt((body.round_ms or 0) / 1000)
    server.rejoin:check(id, body.stored or 0)
  end
  server:follow(id)
  server.election:reset_timer()
end

function Follower:take_time(body)
  local log = self.server.log
  if body.time_us and self.match == log:last() then
    log.clock:catch_up(body.time_us)
  end
end

function Follower:take_commit(body)
  local server = self.server
  self.leader_commit = math.max(self.leader_commit, body.commit)
  server:commit_to(math.min(self.leader_commit, self.match or 0))
  if body.reads and (self.match or server.commit < body.commit) then
    server.requests:confirm(body.reads, body.commit)
  end
end

-- Returns the ack of an append, once all that it confirms is on disk.
function Follower:ack(body)
  local server = self.server
  local reply = { type = "raft_appended", version = VERSION,
    is_joining = not server.log.vote_barrier or nil }
  self.guards:add_to_ack(reply)
  if self.snapshot_from and not self:has_usable_part(body) then
    reply.needs_snapshot, reply.snapshot_from = true, self.snapshot_from
  elseif body.part and not self:agrees(body) then
    reply.received = self:received(body)
  elseif self.is_contradicted then
    reply.needs_snapshot = true
  elseif self.match and self.match >= server.log.base then
    reply.match = self.match
  else
    reply.conflict = server.log:conflict(body.prev_index)
  end
  if not server.status:try_sync() then
    return nil, errors.new("crash", tostring(server.log.failure))
  end
  reply.term = server.term
  return reply
end

function Follower:on_append(id, body)
  local server = self.server
  server:see_term(body.term)
  if body.term < server.term then
    return { type = "raft_appended", term = server.term } -- a newer term ended its leadership
  end
  if body.term == self.ignored_term then
    return
  end
  self:accept_leader(id, body)
  self:take_in_order(body)
  self:take_time(body)
  self:take_commit(body)
  if body.msg_id then
    return self:ack(body)
  end
end

return follower
