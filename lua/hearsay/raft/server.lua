-- One server of a Raft group. This header explains the protocol, and init.lua the API for scripts.
--
-- The problem. Each server has a copy of a state. Clients change and read it at any server, and
-- must see it as one copy, although messages get lost and servers crash. So the servers elect a
-- leader, which puts all changes into one log. An entry of that log is committed once a majority
-- has stored it, and every server applies the committed entries in order. A snapshot of the state
-- replaces old entries. The group consists of the nodes of init, and never changes.
--
-- The states. Time is divided into numbered terms, and each term begins with an election. A server
-- that sees a newer term in a message adopts that term, and becomes a follower.
--
--     follower       It stores the leader's entries, and forwards its clients' requests. After an
--                    election timeout without a leader, it becomes a pre-candidate.
--     pre-candidate  It asks whether the others would vote for it, and does not change its term.
--                    If a majority would, it becomes a candidate.
--     candidate      It begins a term, votes for itself, and asks for votes. With a majority of the
--                    votes it becomes the leader, and after a timeout a pre-candidate again.
--     leader         It appends changes, and sends new entries or a heartbeat to each follower in
--                    numbered rounds. It steps down if no majority acks for an election timeout.
--
-- A durable follower with an empty disk is also "joining", except under Maelstrom. It may have lost
-- votes and entries, so before it votes, it asks all others how far their terms and logs reach.
--
-- The messages. hearsay.raft.messages has their fields.
--
--     raft_vote     asks for a vote or a pre-vote (RequestVote). The reply is raft_voted.
--     raft_append   carries entries (AppendEntries) or a part of a snapshot (InstallSnapshot), the
--                   commit index, and which reads may be answered. Its ack is raft_appended.
--     raft_forward  carries clients' requests from a follower to the leader.
--     raft_refused  names the requests that an overloaded leader will never append.
--     raft_take_over asks a follower to stand for election now. The reply is raft_taking_over.
--     raft_survey   is the question of a joining server. The reply is raft_surveyed.
--     raft_compare  begins a comparison of the servers' states, or carries the hash of one.
--
-- The invariants. For each, a spec in tests/lua/hearsay/raft has its number in the title.
--
--  1. A server votes for at most one candidate in a term, so a term has at most one leader.
--  2. A durable server syncs its term, its vote and its entries before it votes or acks.
--  3. A follower stores entries only from the leader of its current term, and only after an entry
--     that both logs have. So two logs that share an entry are equal up to that entry.
--  4. A server votes only for a candidate whose log is at least as up to date as its own. So a
--     leader has all committed entries.
--  5. A leader commits an entry only when a majority has acked it, or a later entry, and the acked
--     entry is of the leader's own term.
--  6. A server applies only committed entries, in order, and only as far as its log is known to
--     match the leader's.
--  7. A change is applied at most once, however often it is forwarded. A change that the client was
--     told is refused is never applied.
--  8. A read is answered only after a majority has acked a round that began after the read, and
--     only from a state that has all entries which were committed by then.
--  9. A joining server neither votes nor counts toward a majority. Afterwards it votes as if it
--     still had every entry that it may have acked.
-- 10. A follower installs a snapshot only when it has all its parts, and all from one leader.
-- 11. The group's time, which each entry carries, never goes back.
-- 12. A server answers no client while its state is incomplete: while it loads a snapshot, and
--     after `apply` has run out of memory.
-- 13. A comparison of states stops no server and refuses no request, whatever it finds.
-- 14. A changed script does not serve if an entry that was applied without a Lua error raises one.
-- 15. Entries that a server has appended without a majority of its group never reach that group.
-- 16. A follower acks only entries that it has compared with those of the current leader.
-- 17. The group's version rises only when every server's script has the new one, and no script
--     serves data of a higher version than its own.
--
-- The modules.
--
--     election     votes and the election timer; handover replaces a leader that cannot go on
--     replication  the leader's rounds and commits; intake takes requests, peer tracks a follower
--     follower     takes appends and snapshots
--     requests     the requests of this server's clients, bounded by admission and send_window
--     rejoin       a joining server
--     log          term, vote and entries, in memory and on disk; snapshots stores their pieces
--     history      which entries were applied, and with errors; membership has the group's ids
--     versions     the version of the data, and when it rises
--     rescue       notices a script that changes the data that it loads; copies keeps old states
--     machine      applies the log to the state; sessions detects retries, and shortage low memory
--     clock        the group's time; schedule has the operations that wait for it
--     state        the script's state as text; snapshot_text writes and reads it in steps
--     comparison   reports servers whose states differ
--     facts        states invariants for the simulator; agreement does so for results and states
--     timing       derives the timeouts from round-trip times (RTT)
--     status       the node's log and measures; watchers tells the script who leads
--     progress     reports a server that is stuck, or lacks the group's data
--     background   tells whether the script has tasks or timers; setup waits for its on_init
--     messages     checks what arrives; codec has the layout of entries, commands and requests
--
-- Comments name sections of D. Ongaro and J. Ousterhout, In Search of an Understandable Consensus
-- Algorithm (extended version), 2014. "Dissertation" is D. Ongaro, Consensus: Bridging Theory and
-- Practice, 2014.

local dispatch = require "hearsay.dispatch"
local election = require "hearsay.raft.election"
local facts = require "hearsay.raft.facts"
local flow = require "hearsay.flow"
local follower = require "hearsay.raft.follower"
local handover = require "hearsay.raft.handover"
local log = require "hearsay.raft.log"
local machine = require "hearsay.raft.machine"
local node = require "hearsay"
local rejoin = require "hearsay.raft.rejoin"
local replication = require "hearsay.raft.replication"
local requests = require "hearsay.raft.requests"
local status = require "hearsay.raft.status"
local timing = require "hearsay.raft.timing"
local watchers = require "hearsay.raft.watchers"

local POLL_INTERVAL = 1 -- seconds

--- The options of raft.start, with the defaults filled in.
---@class raft.Options: hearsay.raft.start.options
---@field election number The election timeout is at least so many seconds.
---@field deadline number The request timeout is at least so many seconds.
---@field limit integer A message carries at most so many bytes of entries.

--- The script gets this object as its group, and may keep its own data in it. So add no field or
--- private method: put them into a part.
--- The fields from `id` on exist once `open` has run.
---@class raft.Server
---@field options raft.Options The script has given these to raft.start.
---@field leader? string The leader of the current term, if this server knows it.
---@field commit integer The entries up to this index are committed, and this server has them.
---@field replication? raft.Replication The leader's state. It exists only while this server leads.
---@field id string The id of this server.
---@field ids string[] The ids of all servers of the group, including this one.
---@field quorum integer This many servers are a majority.
---@field term integer The current term, which is the newest that this server has seen.
---@field vote string|false The candidate that got this server's vote in the current term.
---@field log raft.Log The log holds all that must survive a restart.
---@field timing raft.Timing It has the current timeouts.
---@field machine raft.Machine The state machine applies the committed entries.
---@field requests raft.Requests It has the open requests of this server's clients.
---@field rejoin raft.Rejoin It decides whether this server may vote after the loss of a disk.
---@field election raft.Election It runs the election timer, and answers candidates.
---@field follower raft.Follower It answers the leader's appends.
---@field status raft.Status It writes the node's log and measures.
local Server = {}
Server.__index = Server
Server.__hearsay_data = false

local has_group = false

-- Starts the parts that act by themselves, and so may write to the disk.
---@param self raft.Server
local function take_part(self)
  if self.log.membership then
    self.log.membership:save()
  end
  self.election = election.start(self)
  self.follower = follower.start(self)
  handover.start(self)
  self.status:start()
  node.every(POLL_INTERVAL, function()
    dispatch.will_retry()
    watchers.notify(self.leader)
    self.machine:poll()
  end)
  if self.log.rescue then
    self.log.rescue:start(function() self.status:check_health() end)
  end
end

--- Reads the log, and starts all parts. Call it at init.
---@return function? finish replays the log and starts the rest, if there is anything to replay
function Server:open()
  if has_group then
    error("raft.start was called twice, but a node can have only one group. Keep both states in "
      .. "it, and let each operation say which it changes", 0)
  end
  has_group = true
  self.id, self.ids, self.quorum = node.id, node.ids, #node.ids // 2 + 1
  self.log = log.open(self.options.durable)
  self.term, self.vote, self.commit = self.log.term, self.log.vote, self.log.snapshot.index
  if self.options.durable then
    facts.survives()
  end
  self.timing = timing.new(self)
  self.machine = machine.new(self)
  self.machine.versions:check_disk()
  self.requests = requests.start(self)
  self.rejoin = rejoin.start(self)
  self.status = status.new(self)
  local has_replay = self.machine:has_replay()
  if not has_replay then
    take_part(self)
  end
  if self.commit > 0 then
    self.machine:load()
  end
  return has_replay and function()
    if dispatch.is_set_up() then -- else `apply` must wait for a leader, to give the setup time
      self.machine:replay()
    end
    if self.log.history.refusal then
      error("raft: this node does not start, since " .. self.log.history.refusal, 0)
    end
    take_part(self)
  end or nil
end

--- Waits until the log is on disk.
function Server:sync()
  local began, last = node.now(), self.log:last()
  local counts = self.log.journal and self.log.vote_barrier
  local term = self.log:term_at(last)
  self.log:sync()
  if counts then
    facts.stored(self, term, last)
  end
  if node.now() > began then
    self.timing:sample(self.id, node.now() - began)
  end
end

--- Returns the bytes of entries, of requests or of a snapshot that a message may carry.
---@return integer
function Server:limit()
  return math.min(self.options.limit, flow.limit())
end

--- Begins a term. Callers must sync the log before they tell others.
---@param term integer
---@param vote string|false
function Server:set_term(term, vote)
  self.log:set_term(term, vote)
  self.term, self.vote = term, vote
end

--- Adopts the term of a message if it is newer, and becomes a follower (section 5.1).
---@param term integer
function Server:see_term(term)
  if term > self.term then
    self:follow(nil) -- first, so that no error can leave a leader in another's term
    self:set_term(term, false)
  end
end

--- Becomes a follower.
---@param leader? string nil if no leader is known
function Server:follow(leader)
  local ended = self.replication
  if ended then
    self.replication, self.leader = nil, nil
    ended:stop()
    node.log("raft: no longer leads")
    self.status:measure_role()
  end
  self:set_leader(leader)
end

--- Becomes the leader of the current term.
function Server:lead()
  facts.elected(self)
  self.election:reset_timer() -- the next candidacy may be due before the first round
  self.replication = replication.new(self)
  self.replication:start()
  self:set_leader(self.id)
end

---@param leader? string
function Server:set_leader(leader)
  local is_new = leader ~= self.leader
  self.leader = leader
  if is_new then
    self.status:measure_role()
  end
  if is_new and leader then
    node.claim("the leader of term", self.term, leader)
    self.status:note_leader()
    self.requests:restart()
  end
  watchers.notify(self.leader)
end

--- Notes that the entries up to an index are committed, and applies them.
---@param index integer
function Server:commit_to(index)
  if index > self.commit then
    self.commit = index
    if self.log:term_at(index) == self.term then
      self.follower.has_seen_commit = true
    end
    self.machine:advance()
  end
end

--- Replaces the entries by a snapshot that this server has written.
---@param snapshot raft.Snapshot
function Server:compact(snapshot)
  local keep, oldest = snapshot.index, nil
  if self.replication then
    keep, oldest = self.replication:needs(snapshot)
  end
  self.log:compact(snapshot, oldest)
  self.log:trim(keep)
end

--- Replaces the log and the state by a snapshot of the leader (section 7).
---@param snapshot raft.Snapshot
function Server:restore(snapshot)
  node.sometimes(true, "raft: a follower installs a snapshot")
  node.always(snapshot.index >= self.commit or self.follower.is_contradicted,
    "raft: the commit index never goes back", self.commit, snapshot.index)
  node.log("raft: installs a snapshot of %d bytes, up to entry %d", snapshot.size, snapshot.index)
  local _ <close> = setmetatable({}, { __close = function()
    if self.log.snapshot.offset == snapshot.offset
      and self.log.snapshot.index == snapshot.index then -- also if a later step has failed
      self.commit = snapshot.index
      self.machine:begin_load()
    end
  end })
  if self.log.history then
    self.log.history:rewind(snapshot.index)
  end
  self.log:compact(snapshot)
end

return Server
