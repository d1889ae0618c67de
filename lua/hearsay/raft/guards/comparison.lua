-- Periodically compares the servers' states by hash, and reports which servers agree.
--
-- The leader begins a comparison by sending the last index of its log in raft_compare. Each server
-- hashes its state when it has applied exactly that entry, and sends the hash to the others.
-- Nothing is retried: a server that misses a comparison takes part in the next one.
--
-- Some comparisons are votes, in which each server also sends a more tolerant and more expensive
-- hash. Only a vote can stop a server: see hearsay.raft.guards.verdict. The leader begins a vote
-- when states differ, and without the usual wait when a server wants one.

local cluster = require "hearsay.internal.cluster"
local host = require "hearsay.host"
local json = require "hearsay.json"
local long_json = require "hearsay.internal.long_json"
local messages = require "hearsay.raft.protocol.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local script_hash = require "hearsay.internal.script_hash"
local state = require "hearsay.raft.machine.state"

local MIN_INTERVAL = 20 -- the minimum seconds between two comparisons
local BYTES_A_SECOND = 100000 -- the average rate of hashing, which takes at most about 1% of a core
local IDLE_FACTOR = 10 -- the interval is this much longer while the log is idle and all agree
local STEP_BYTES = 512 << 10 -- bytes to hash between two pauses, the same as for a snapshot
-- If the node stalls while it encodes a part of a dict, that part is taken for the cause only
-- if it has more bytes than this.
local LARGE_PART = 2 << 20
local PAUSE = 0.001 -- seconds between two steps

---@class raft.ComparisonName
---@field term integer The term of the leader that began the comparison.
---@field number integer A sequence number that orders the comparisons of one term.
---@field index integer The states are compared right after the entry at this index.
---@field ids string[] The servers that take part.
---@field is_vote? boolean

---@class raft.Comparison
---@field server raft.Server
---@field guards raft.Guards
---@field name raft.ComparisonName The newest comparison that this server has heard of.
---@field began number The time when this server first heard of that comparison.
---@field ballots table<string, raft.Ballot> The ballots received for that comparison, by server.
---@field script? string The hash of this server's script, once it is known.
---@field is_untested boolean The state was loaded, and has not taken part in a comparison since.
---@field index integer|false The index of the entry after which this server must hash its state, or
---  false if no hash is pending. The state machine pauses after that entry until `run` starts.
---@field bytes integer The size in bytes of the state at the last comparison.
---@field disputed table<string, true> The servers that took part while a difference was reported.
---  The report ends only when all of them agree in one comparison.
---@field difference? string While the states differ, a message that lists which servers agree.
---@field slow_at? integer The index of the snapshot that was current when hashing last blocked this
---  server for too long. The server skips comparisons until it has another snapshot.
---@field has_failed boolean The last attempt to hash the state raised an error, which was logged.
---@field save_error? any That error, unless a shortage may have caused it. A snapshot would fail in
---  the same way.
local Comparison = {}
Comparison.__index = Comparison

local comparison = {}

---@param server raft.Server
---@param guards raft.Guards
---@return raft.Comparison
function comparison.start(server, guards)
  local history = guards.history
  local self = setmetatable({ server = server, guards = guards, began = node.now(),
    name = { term = 0, number = 0, index = 0, ids = {} }, ballots = {}, index = false, bytes = 0,
    disputed = {}, script = history and history.script or nil,
    is_untested = history and server.log.term > 0, has_failed = false }, Comparison)
  messages.on("raft_compare", function(id, body) self:take(id, body) end)
  return self
end

---@param self raft.Comparison
---@return string
local function own_script(self)
  self.script = self.script or script_hash.running()
  return self.script
end

--- Handles raft_compare, which announces a comparison or carries a server's hash. A hash may arrive
--- before the announcement, so either message can begin a comparison here.
---@param id string
---@param body table a raft.ComparisonName, which is also a raft.Ballot if it has a hash
function Comparison:take(id, body)
  local known, machine = self.name, self.server.machine
  local is_new = body.term > known.term or body.term == known.term and body.number > known.number
  if is_new then
    self.name, self.began, self.ballots, self.index = body, node.now(), {}, body.index
  end
  if body.hash and body.term == self.name.term and body.number == self.name.number then
    self.ballots[id] = body
    self.guards.verdict:judge(self.name, self.ballots)
  end
  if is_new then
    machine:advance()
  end
end

--- Call this when a leader's snapshot replaces the state, before the verdict changes. Only the
--- first repair is tested early, so that a cache in the state cannot cause a repair each second.
function Comparison:note_new_state()
  local verdict = self.guards.verdict
  self.ballots[node.id] = nil
  if verdict.is_outvoted then
    self.is_untested = not verdict.was_repaired
  else
    self.is_untested = self.server.log.journal ~= nil
  end
end

--- Whether this server asks for an early vote: its state is untested or outvoted.
---@return boolean
function Comparison:wants_vote()
  return (self.is_untested or self.guards.verdict.is_outvoted) and not self.guards:is_waiting()
end

---@param self raft.Comparison
---@param name raft.ComparisonName
---@param ballot? raft.Ballot
local function broadcast(self, name, ballot)
  local body = { type = own.types.raft_compare, term = name.term, number = name.number,
    index = name.index, ids = name.ids, is_vote = name.is_vote }
  if ballot then
    body.hash, body.vote = ballot.hash, ballot.vote
  end
  if ballot and (name.is_vote or self.server.log.journal) then
    body.script, body.standing = own_script(self), self.guards.verdict.standing
  end
  for _, id in ipairs(name.ids) do
    if id ~= node.id then
      node.send(id, body)
    end
  end
  self:take(node.id, body)
end

-- Encodes a part of the state without sorting its keys. Sorting takes most of the time of encoding
-- a snapshot, and the hash does not need it. Speed matters because all servers encode at the same
-- moment, so a long pause would cause an election.
---@param part any
---@return string
local function encode_unsorted(part)
  local ok, text = pcall(json.encode, part)
  return ok and text or long_json(part)
end

-- If encoding blocked the server long enough to risk an election, suspends comparisons until the
-- next snapshot. Comparisons then block the server at most once per snapshot, and writing a
-- snapshot causes a similar pause anyway.
---@param self raft.Comparison
---@param bytes integer the size of the part that was encoded
---@param seconds number how long the step took
local function note_pause(self, bytes, seconds)
  local may_be_slow = bytes > LARGE_PART or not self.server.machine.state.is_map
  if may_be_slow and seconds > self.server.timing.election_timeout / 2 then
    self.slow_at = self.server.log.snapshot.index
    node.log("raft: saving %d kB at once took %.1f s, so this node does not compare its state "
      .. "until its next snapshot. Give raft.start a `state` that has small parts, or raise "
      .. "`election`", bytes // 1000, seconds)
  end
end

-- Hashes the current state and schedule, and pauses between steps. Returns nil if the machine fails
-- or loads a snapshot meanwhile.
---@param self raft.Comparison
---@param is_vote? boolean
---@return raft.Ballot?
local function hash_state(self, is_vote)
  local machine = self.server.machine
  local loads, sum, bytes = machine.loads, 0, 0
  local vote, step_began = is_vote and 0 or nil, node.now()
  for _, next_line in ipairs({ machine.state:lines(encode_unsorted), machine.schedule:lines() }) do
    for line in next_line do
      local steps = bytes // STEP_BYTES
      bytes = bytes + #line
      if bytes // STEP_BYTES > steps then
        node.sleep(PAUSE)
        note_pause(self, #line, node.now() - step_began)
        step_began = node.now()
      end
      if machine.loads ~= loads or machine.failure then
        return nil
      end
      sum = sum + machine.state:hash(line)
      vote = vote and vote + state.tolerant_hash(line)
    end
  end
  node.after(PAUSE, function()
    host.will_retry()
    note_pause(self, bytes % STEP_BYTES, node.now() - step_began)
  end)
  self.bytes = bytes
  return { hash = sum, vote = vote }
end

--- Resumes the state machine, which has paused at the comparison's index, then hashes the state and
--- sends the hash to the other servers. Call it in a new task, because it sleeps.
function Comparison:run()
  host.will_retry()
  local machine, name = self.server.machine, self.name
  if self.index ~= machine.applied then
    return
  end
  self.index = false
  machine:plan_step(0)
  if not machine:can_read_state() or self.guards:is_waiting() then
    return
  end
  self.is_untested = false
  if self.slow_at == self.server.log.snapshot.index then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() machine.reader = false end })
  machine.reader = true
  local shortages = host.shortages()
  local ok, ballot = pcall(hash_state, self, name.is_vote)
  machine.reader = false
  if ok and ballot then
    broadcast(self, name, ballot)
  elseif not ok and not self.has_failed then
    node.log("raft: this node goes on without comparing its state: %s", tostring(ballot))
  end
  self.has_failed = not ok
  self.save_error = not ok and host.shortages() == shortages and ballot or nil
end

-- Groups the servers by hash. For example, { "n0 n2", "n1" } means that only n1 differs.
---@param self raft.Comparison
---@return string[]
local function groups_of(self)
  local groups, places = {}, {}
  for _, id in ipairs(cluster.ids) do
    local ballot = self.ballots[id]
    local hash = ballot and ballot.hash
    if places[hash] then
      groups[places[hash]] = groups[places[hash]] .. " " .. id
    elseif hash then
      table.insert(groups, id)
      places[hash] = #groups
    end
  end
  return groups
end

---@param self raft.Comparison
---@param groups string[]
local function note_difference(self, groups)
  local text = ("the nodes' states differ; those in one group agree: [%s]"):format(
    table.concat(groups, "] ["))
  for id in pairs(self.ballots) do
    self.disputed[id] = true
  end
  if text ~= self.difference then
    self.difference = text
    node.log("hearsay: warning raft: after entry %d, %s. If this lasts, no majority can settle it, "
      .. "or `save` depends on the order of `pairs`: see hearsay help clusters",
      self.name.index, text)
  end
end

---@param self raft.Comparison
local function note_agreement(self)
  for id in pairs(self.disputed) do
    if not self.ballots[id] then
      return
    end
  end
  self.disputed, self.difference = {}, nil
  node.log("raft: the nodes' states agree again, after entry %d", self.name.index)
end

---@param self raft.Comparison
---@param peers raft.Peer[]
---@return boolean
local function is_vote_wanted(self, peers)
  for _, peer in ipairs(peers) do
    if peer.wants_vote and not peer:is_silent() then
      return true
    end
  end
  return self:wants_vote()
end

-- Whether the last comparison is complete, and has found a difference that needs a vote.
---@param self raft.Comparison
---@return boolean
local function needs_vote(self)
  for _, id in ipairs(self.name.ids) do
    if not self.ballots[id] then
      return false
    end
  end
  return not self.name.is_vote and groups_of(self)[2] ~= nil
end

-- Returns the seconds from the last comparison to the next.
---@param self raft.Comparison
---@param is_wanted boolean
---@return number
local function interval_of(self, is_wanted)
  local log = self.server.log
  if needs_vote(self) then
    return 0
  elseif is_wanted then
    return math.max(self.bytes, log.snapshot.size) / BYTES_A_SECOND
  end
  local bytes = self.has_failed and log.snapshot.size or self.bytes
  local interval = math.max(MIN_INTERVAL, bytes / BYTES_A_SECOND)
  if log:last() == self.name.index and not self.difference then
    return IDLE_FACTOR * interval
  end
  return interval
end

---@param self raft.Comparison
---@param peers raft.Peer[]
---@param is_vote boolean
local function begin(self, peers, is_vote)
  local server, ids = self.server, { node.id }
  for _, peer in ipairs(peers) do
    if peer.echo and not (peer:is_silent() or peer.lacks) then
      table.insert(ids, peer.id)
    end
  end
  if ids[2] then
    broadcast(self, { term = server.term, number = self.name.number + 1, index = server.log:last(),
      ids = ids, is_vote = is_vote or nil })
  end
end

--- Updates `difference` from the hashes received so far, and logs any change. On the leader, it
--- also begins the next comparison when that is due. Call it periodically.
function Comparison:poll()
  local groups, replication = groups_of(self), self.server.replication
  if groups[2] then
    note_difference(self, groups)
  elseif self.difference then
    note_agreement(self)
  end
  if replication and self.server.machine:can_read_state() then
    local is_wanted = is_vote_wanted(self, replication.peers)
    if node.now() - self.began >= interval_of(self, is_wanted) then
      begin(self, replication.peers, is_wanted or self.difference ~= nil)
    end
  end
end

return comparison
