--- The leader sends its log to the others, and commits entries that a majority has (section 5.3).
--
-- The requests of a `window` share one round: an append to each peer, with all new entries. The
-- next round does not wait for the answers (dissertation, section 10.2). Without requests, rounds
-- are heartbeats. hearsay.raft.protocol.intake decides which requests are taken, and
-- hearsay.raft.protocol.peer how much each follower gets.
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
-- @module hearsay.raft.protocol.replication

local cluster = require "hearsay.internal.cluster"
local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local facts = require "hearsay.raft.protocol.facts"
local flow = require "hearsay.flow"
local handover = require "hearsay.raft.protocol.handover"
local intake = require "hearsay.raft.protocol.intake"
local json = require "hearsay.json"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local peer = require "hearsay.raft.protocol.peer"

local READ_BYTES = 32 -- of a read's session and number in a message
-- While operations are scheduled, an entry notes the time so often. A restart of all servers loses
-- the time since the last entry.
local MAX_SILENCE_US = 10000000
local HANDOVER_ROUNDS = 2 -- after so many, the requests that a handover has delayed have arrived
local MIN_TICK = 0.001 -- seconds between two such entries, if `window` is shorter

---@class raft.Replication
---@field server raft.Server
---@field guards raft.Guards
---@field first integer The first entry of this term.
---@field match integer The leader's own log is on disk up to this index.
---@field round integer The number of the last round.
---@field released integer The last entry of that round. Later entries wait for the next round.
---@field peers raft.Peer[]
---@field intake raft.Intake
---@field ties? raft.Ties The schedule's rule, if an entry of this term has set one.
---@field held? table[] The arguments of `take` during a handover.
---@field is_giving_up? boolean A task looks for a successor, since this server is unfit to lead.
---@field switched integer The last entry of this term that names rules, or 0.
local Replication = {}
Replication.__index = Replication

local replication = {}

--- Begins to lead in the server's term.
-- @tparam table server see hearsay.raft.server
-- @tparam table guards see hearsay.raft.guards
function replication.new(server, guards)
  local self = setmetatable({
    server = server,
    guards = guards,
    first = server.log:last() + 1,
    match = 0,
    round = 0,
    released = server.log:last(),
    switched = 0,
    peers = {},
    intake = intake.new(server),
    next_round = math.huge, -- when
    timer = nil, -- of the next round
  }, Replication)
  for i, id in ipairs(cluster.peers) do
    self.peers[i] = peer.new(self, id)
  end
  return self
end

-- Appends an entry without a command.
function Replication:append_own(ties, version, rules)
  local log = self.server.log
  local entry = codec.empty_entry(self.server.term, log.clock:now_us(), ties, version, rules)
  log:append(entry, #json.encode(entry) + 1)
  self.ties, self.switched = ties or self.ties, rules and log:last() or self.switched
end

-- Returns "name" if the schedule still has another rule, so that an entry must switch it.
function Replication:new_ties()
  local machine = self.server.machine
  if machine.applied >= self.first and (self.ties or machine.schedule.ties) ~= "name"
    and not self.guards:is_waiting() then
    return "name"
  end
end

--- Begins with an entry of its own term, because only that commits older entries (section 8).
function Replication:start()
  self:append_own(nil, self.guards:first_settings(self.first == 1))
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

-- The seconds until the schedule needs an entry that lets time pass; nil if it needs none. An entry
-- that is under way may serve, or change the schedule. A leader that waits or is about to stop lets
-- no time pass, since the next script could not apply what becomes due.
function Replication:until_tick()
  local machine, log = self.server.machine, self.server.log
  local due_us = machine.schedule:next_us()
  if due_us and machine.applied == log:last() and machine:is_usable()
    and not (self.guards:is_waiting() or self.guards:is_stopping()) then
    due_us = math.min(due_us, machine.time_us + MAX_SILENCE_US)
    return math.max(0, due_us - log.clock:now_us()) / 1e6
  end
end

-- Plans a round for that entry, if it is due before the next heartbeat.
function Replication:plan_tick()
  local seconds = self:until_tick()
  if seconds then
    self:plan(math.max(seconds, self.server.options.window, MIN_TICK))
  end
end

function Replication:run_round()
  host.will_retry()
  if not self:is_current() then
    return -- deposed since the timer fired: the term and the log are another leader's now
  end
  local server = self.server
  local heartbeat = server.timing.heartbeat
  self.next_round = math.huge
  self:plan(heartbeat)
  if self:reached("voter_active_at", node.now()) < node.now() - server.timing.election_timeout then
    node.log("raft: no majority has answered for %.2g s", server.timing.election_timeout)
    return server:follow(nil) -- dissertation, section 6.2
  elseif not server.machine:may_lead() then
    return server:follow(nil)
  end
  server.election:reset_timer()
  local ties = self:new_ties()
  local version, rules = self.guards:due_settings(self)
  if not self.held and (ties or rules or self:until_tick() == 0) then
    self:append_own(ties, version, rules)
  end
  self.guards:make_offers(self)
  local last = server.log:last()
  node.always(last >= self.released, "raft: a leader only appends to its log", self.released, last)
  self.round, self.released = self.round + 1, last
  for _, follower in ipairs(self.peers) do
    follower:run_round(heartbeat)
  end
  -- The leader writes its log while the others write theirs (dissertation, section 10.2.1).
  if not server.status:try_sync() then
    handover.give_up(self)
  elseif self:is_current() then
    if node.is_checked and last > self.match then
      facts.counted(server, server.id, last)
    end
    self.match = math.max(self.match, last)
    self:count()
    handover.give_up(self)
  end
end

--- Notes that a follower has sent requests. Under load, its answers wait behind them.
function Replication:mark_active(id)
  for _, follower in ipairs(self.peers) do
    if follower.id == id then
      follower:mark_active()
    end
  end
end

--- Adds a request to the next round. Returns false if it is refused.
-- @tparam string origin the server whose client asks
-- @tparam table sender its `session` and `floor`
-- @tparam table request a raft.Forwarded
function Replication:take(origin, sender, request)
  if self.held then
    table.insert(self.held, { origin, sender, request })
    return true
  elseif request.operation ~= nil and self.guards:is_waiting() then
    return true -- undecided: its origin sends it again, to this leader or to the next
  end
  local is_taken
  if request.operation == nil then
    is_taken = self.intake:take_read({ origin = origin, expires = request.deadline,
      round = self.round + 1, name = codec.encode_read(sender.session, request.number) })
  else
    is_taken = self.intake:take_change(origin, sender, request)
  end
  if is_taken then
    local has_waited = self.round <= HANDOVER_ROUNDS
      and self.server.election.handed_term == self.server.term
    self:plan(has_waited and 0 or self.server.options.window)
  else
    self.server.status:note_refusal()
  end
  return is_taken
end

--- Sends the last entries at once, and appends no more until `release`.
function Replication:hold()
  self.held = {}
  self:plan(0)
end

--- Takes the requests that came meanwhile. A new leader gets them from their origins instead.
function Replication:release()
  local held = self.held
  self.held = nil
  for _, arguments in ipairs(self:is_current() and held or {}) do
    self:take(table.unpack(arguments))
  end
end

--- What to keep when a new snapshot replaces the log: the entries that followers still need, unless
-- these are larger than both that snapshot and the option `backlog`.
-- @treturn integer the index after which entries stay
-- @treturn ?table the oldest snapshot that is being sent
function Replication:needs(snapshot)
  local log, oldest = self.server.log, nil
  local bound = math.max(snapshot.size, self.server.options.backlog)
  local keep, lowest, bytes = snapshot.index, snapshot.index, 0
  for _, follower in ipairs(self.peers) do
    local index = follower:needs()
    while index and lowest > math.max(index, log.base) and bytes + log:size_at(lowest) <= bound do
      lowest, bytes = lowest - 1, bytes + log:size_at(lowest)
    end
    if index and index >= lowest then
      keep = math.min(keep, index)
    end
    if follower.snapshot and (not oldest or follower.snapshot.offset < oldest.offset) then
      oldest = follower.snapshot
    end
  end
  return keep, oldest
end

-- The highest value of a field that a majority has reached.
function Replication:reached(field, ours)
  local values = { ours }
  for i, follower in ipairs(self.peers) do
    values[i + 1] = follower[field]
  end
  table.sort(values)
  return values[#values + 1 - self.server.quorum]
end

--- The highest index that may be committed: a majority has it, and it is of this term. Entries of
-- older terms are committed with it, and never by being counted (section 5.4.2, figure 8).
function Replication:committable()
  local index = self:reached("match", self.match)
  return self.server.log:term_at(index) == self.server.term and index or 0
end

--- The last round that a majority has answered.
function Replication:confirmed()
  return self:reached("acked_round", self.round)
end

-- Tells a follower the commit index, and which of its reads may be answered with it.
function Replication:send_commit(follower, reads)
  local server, count = self.server, math.max(1, flow.limit() // READ_BYTES)
  local id = follower.id
  for first = 1, math.max(1, #reads), count do
    node.send(id, { type = own.types.raft_append, term = server.term, prev_index = server.commit,
      prev_term = server.log:term_at(server.commit), entries = json.array(), commit = server.commit,
      prev_time_us = server.log.journal and server.log:time_at(server.commit),
      reads = table.move(reads, first, math.min(#reads, first + count - 1), 1, json.array()) })
  end
end

-- Commits entries and confirms reads that a majority has answered, and tells the servers that wait.
function Replication:count()
  local server, told = self.server, {}
  local index = self:committable()
  if node.is_checked and index > server.commit then
    facts.commits(self, index)
  end
  for i = server.commit + 1, index do
    local origin = codec.origin(server.log:entry_at(i))
    if origin then
      told[origin] = told[origin] or {}
    end
    self.intake:committed(i)
  end
  server:commit_to(index)
  self:plan_tick()
  local round = server.commit >= self.first and self:confirmed() or 0
  for read in function() return self.intake:next_read(round) end do
    node.always(not node.is_checked or self:reached("acked_round", read.round) >= read.round,
      "raft: a read is confirmed only by a majority that answered after it came")
    told[read.origin] = told[read.origin] or {}
    table.insert(told[read.origin], read.name)
  end
  for _, follower in ipairs(self.peers) do
    if told[follower.id] then
      self:send_commit(follower, told[follower.id])
    end
  end
  if told[server.id] then
    server.requests:confirm(told[server.id], server.commit)
  end
end

return replication
