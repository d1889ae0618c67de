--- The leader sends its log to the others, and commits entries that a majority has (section 5.3).
--
-- The requests of a `window` share one round: an append to each peer, with all new entries. The
-- next round does not wait for the answers (dissertation, section 10.2). Without requests, rounds
-- are heartbeats. A peer with too many unanswered bytes also gets only heartbeats: a long queue on
-- the leader's link would delay them for all peers, and cause an election.
--
--     leader                                  follower
--       |-- append: entries, commit ------------>|   writes, syncs
--       |<-- appended: match --------------------|
--       | a majority matches: committed          |
--       |-- append: commit, reads -------------->|   only to servers whose requests wait; others
--       |                                        |   learn it in the next round
--
-- The answers also show that this server still leads. A read is up to date once a majority has
-- answered an append that was sent after the read arrived (read index, dissertation, section 6.4).
-- So reads need no entry in the log, and no clocks are compared.
-- @module hearsay.raft.replication

local json = require "hearsay.json"
local node = require "hearsay"
local transfer = require "hearsay.raft.transfer"

local SLOW_LINK = 125000 -- bytes a second

local Replication = {}
Replication.__index = Replication

local replication = {}

--- Begins to lead in the server's term.
-- @tparam table server see hearsay.raft
function replication.new(server)
  local self = setmetatable({
    server = server,
    first = server.log:last() + 1, -- the first entry of this term
    match = 0, -- the log here is on disk up to this index
    number = 0, -- of the last append
    peers = {}, -- by id
    reads = {}, -- list of {origin, number, append}: answered by a majority, `append` confirms them
    next_round = math.huge, -- when
    timer = nil, -- of the next round
  }, Replication)
  for _, id in ipairs(node.peers) do
    self.peers[id] = {
      id = id,
      next = self.first, -- the entry to send next
      match = 0, -- the logs agree up to here
      repaired = 0, -- number of the first append since `next` was last set back
      set_back_to = 0, -- and its value then
      answered = 0, -- the highest number that it has answered
      sent_bytes = 0, -- of all entries and snapshots so far
      answered_bytes = 0, -- `sent_bytes` as of the last append that it has answered
      heard_at = node.now(),
      is_behind = false, -- the last append had no room for all entries
      transfer = nil, -- of a snapshot that is too long for one message
    }
  end
  return self
end

--- Begins with an entry of its own term, because only that commits older entries (section 8).
function Replication:start()
  self.server.log:append(self.server.term, false)
  self:plan(0)
end

function Replication:stop()
  if self.timer then
    self.timer:cancel()
  end
end

function Replication:is_current()
  return self.server.replication == self
end

-- Plans the next round, at the latest in some seconds.
function Replication:plan(seconds)
  local at = node.now() + seconds
  if at < self.next_round then
    if self.timer then
      self.timer:cancel()
    end
    self.next_round, self.timer = at, node.after(seconds, function() self:run_round() end)
  end
end

function Replication:run_round()
  local server, election = self.server, self.server.options.election
  self.next_round = math.huge
  self:plan(server.options.heartbeat or election / 5)
  if self:reached("heard_at", node.now()) < node.now() - election then
    return server:follow(nil) -- hears no majority (dissertation, section 6.2)
  end
  server.election:hear()
  self.number = self.number + 1
  for _, id in ipairs(node.peers) do
    node.spawn(function() self:append_to(self.peers[id]) end)
  end
  local last = server.log:last()
  server.log:sync() -- while the others write theirs (dissertation, section 10.2.1)
  if self:is_current() then
    self.match = last
    self:count()
  end
end

--- Adds a request to the next round.
-- @tparam string origin the server whose client asks
-- @tparam table body as of a raft_forward
function Replication:take(origin, body)
  if body.operation == nil then
    table.insert(self.reads, { origin = origin, session = body.session, number = body.number,
      append = self.number + 1 })
  else
    self.server.log:append(self.server.term,
      json.array({ origin, body.number, body.floor, body.operation, body.session }))
  end
  self:plan(self.server.options.window)
end

-- Whether a peer may get more entries. The unanswered ones may fill two messages, or a slow link
-- for an election time-out.
function Replication:has_room(peer)
  local max_bytes = math.max(2 * self.server:limit(), SLOW_LINK * self.server.options.election)
  return peer.sent_bytes - peer.answered_bytes < max_bytes
end

-- Sends a peer the entries from `next` on, or a snapshot if these are gone (section 7).
function Replication:append_to(peer)
  if not self:is_current() then
    return -- deposed since this task was spawned: the term and the log are another leader's now
  end
  local server, log, snapshot = self.server, self.server.log, nil
  local limit, bytes = server:limit(), 0
  if peer.next <= log.snapshot.index and 2 * #log.snapshot.text > limit then -- with its escapes
    return self:send_part(peer)
  elseif peer.next <= log.snapshot.index then
    snapshot, peer.next = log.snapshot.text, log.snapshot.index + 1
    bytes = #json.encode(snapshot)
  end
  self.number = self.number + 1
  local number, prev = self.number, peer.next - 1
  local last = prev
  if self:has_room(peer) then
    last, bytes = log:last_within(peer.next, limit, bytes)
  end
  local sent_bytes = peer.sent_bytes + bytes
  peer.sent_bytes = sent_bytes
  peer.next, peer.is_behind = last + 1, last < log:last()
  local reply = node.rpc(peer.id, {
    type = "raft_append", term = server.term, prev_index = prev, prev_term = log:term_at(prev),
    entries = log:slice(prev + 1, last), commit = server.commit, snapshot = snapshot,
  }, server.options.election)
  if reply then
    peer.answered_bytes = math.max(peer.answered_bytes, sent_bytes)
    server:see_term(reply.term)
    if self:is_current() then
      self:on_appended(peer, number, reply)
    end
  end
end

-- Sends a peer the next part of a long snapshot. While one is unanswered, rounds send empty parts,
-- whose answers show whether it was lost.
function Replication:send_part(peer)
  local server = self.server
  peer.transfer = peer.transfer or transfer.sender(server.log.snapshot)
  local sender = peer.transfer
  local part = sender:part(peer.answered_bytes == peer.sent_bytes and server:limit() or nil)
  local sent_bytes = peer.sent_bytes + #part.text
  peer.sent_bytes = sent_bytes
  self.number = self.number + 1
  local number = self.number
  local reply = node.rpc(peer.id, {
    type = "raft_append", term = server.term, prev_index = sender.snapshot.index,
    prev_term = sender.snapshot.term, entries = json.array(), commit = server.commit, part = part,
  }, server.options.election)
  if reply then
    peer.answered_bytes = math.max(peer.answered_bytes, sent_bytes)
    server:see_term(reply.term)
  end
  if reply and self:is_current() then
    if sender == peer.transfer and sender:confirm(part, reply.received) then
      peer.is_behind = true
      if reply.match then
        peer.transfer = nil
      end
    end
    self:on_appended(peer, number, reply)
  end
end

function Replication:on_appended(peer, number, reply)
  peer.heard_at = node.now()
  peer.answered = math.max(peer.answered, number)
  if reply.match then
    peer.match = math.max(peer.match, reply.match)
    peer.next = math.max(peer.next, peer.match + 1)
  elseif reply.conflict and number >= peer.repaired then -- earlier appends had the same conflict
    peer.next = math.max(peer.match + 1, math.min(reply.conflict, self.server.log:last() + 1))
    -- A peer that has lost its log refuses the same entries for ever, so it waits for a round.
    peer.is_behind = peer.next ~= peer.set_back_to
    peer.repaired, peer.set_back_to = self.number + 1, peer.next
  end
  if peer.is_behind and self:has_room(peer) then
    peer.is_behind = false
    node.spawn(function() self:append_to(peer) end)
  end
  self:count()
end

-- The highest value of a field that a majority has reached.
function Replication:reached(field, own)
  local values = { own }
  for _, id in ipairs(node.peers) do
    values[#values + 1] = self.peers[id][field]
  end
  table.sort(values, function(a, b) return a > b end)
  return values[self.server.quorum]
end

--- The highest index that may be committed: a majority has it, and it is of this term. Entries of
-- older terms are committed with it, and never by being counted (section 5.4.2, figure 8).
function Replication:committable()
  local index = self:reached("match", self.match)
  return self.server.log:term_at(index) == self.server.term and index or 0
end

--- The number of the last append that a majority has answered.
function Replication:confirmed()
  return self:reached("answered", self.number)
end

-- Commits entries and confirms reads that a majority has answered, and tells the servers that wait.
function Replication:count()
  local server, told = self.server, {}
  local index = self:committable()
  for i = server.commit + 1, index do
    local command = server.log:command_at(i)
    if command then
      told[command[1]] = json.array()
    end
  end
  server:commit_to(index)
  local number = self:confirmed()
  while self.reads[1] and self.reads[1].append <= number and server.commit >= self.first do
    local read = table.remove(self.reads, 1)
    node.always(not node.is_checked or self:reached("answered", read.append) >= read.append,
      "raft: a read is confirmed only by a majority that answered after it came")
    told[read.origin] = told[read.origin] or json.array()
    table.insert(told[read.origin], { read.session, read.number })
  end
  for _, id in ipairs(node.peers) do
    if told[id] then
      node.send(id, { type = "raft_append", term = server.term, prev_index = server.commit,
        prev_term = server.log:term_at(server.commit), entries = json.array(),
        commit = server.commit, reads = told[id] })
    end
  end
  server.requests:confirm(told[server.id] or {}, server.commit)
end

return replication
