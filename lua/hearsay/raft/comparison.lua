-- Compares the servers' whole states now and then, and reports which agree. It never acts: a
-- difference may be harmless, and a majority may have got a damaged state from its leader.
--
-- The leader names the last index of its log. Each server hashes its state when it has applied
-- exactly that entry, and sends the hash to the others. Nothing is retried: a server that misses
-- a comparison takes part in the next one.

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local long_json = require "hearsay.internal.long_json"
local messages = require "hearsay.raft.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local MIN_INTERVAL = 20 -- seconds
local BYTES_A_SECOND = 100000 -- of the state, on average. That takes about 1% of a core at most
local IDLE_FACTOR = 10 -- times the interval, while the servers agree and the log does not grow
local STEP_BYTES = 512 << 10 -- as in a snapshot
local LARGE_PART = 2 << 20 -- bytes; a smaller part of a map is not the cause of a long pause
local PAUSE = 0.001 -- seconds between two steps

---@class raft.ComparisonName
---@field term integer The term of the leader that has begun it.
---@field number integer It grows within that term.
---@field index integer The states are compared after this entry.
---@field ids string[] The servers that take part.

---@class raft.Comparison
---@field server raft.Server
---@field name raft.ComparisonName The newest comparison that this server has heard of.
---@field began number It heard of that one at this time.
---@field hashes table<string, integer?> Its hashes so far, by server.
---@field index integer|false The machine waits after this entry, until `run` has begun.
---@field bytes integer The size of the state at the last comparison.
---@field disputed table<string, true> These servers must all agree to end a difference.
---@field difference? string It says which servers agree with which.
---@field slow_at? integer The index of the snapshot when a hash last paused this server too long.
---@field has_failed boolean The node's log has said that the last hash failed.
local Comparison = {}
Comparison.__index = Comparison

local comparison = {}

---@param server raft.Server
---@return raft.Comparison
function comparison.start(server)
  local self = setmetatable({ server = server, name = { term = 0, number = 0, index = 0, ids = {} },
    began = node.now(), hashes = {}, index = false, bytes = 0, disputed = {},
    has_failed = false }, Comparison)
  messages.on("raft_compare", function(id, body) self:take(id, body, body.hash) end)
  return self
end

--- Takes the start of a comparison, or a server's hash. Either may come first.
---@param id string
---@param name raft.ComparisonName
---@param hash? integer
function Comparison:take(id, name, hash)
  local known = self.name
  if name.term > known.term or name.term == known.term and name.number > known.number then
    local hashes = { [id] = hash --[[@as integer]] } -- empty at the start of a comparison
    self.name, self.began, self.hashes, self.index = name, node.now(), hashes, name.index
    self.server.machine:advance()
  elseif hash and name.term == known.term and name.number == known.number then
    self.hashes[id] = hash
  end
end

---@param self raft.Comparison
---@param name raft.ComparisonName
---@param hash? integer
local function tell_all(self, name, hash)
  for _, id in ipairs(name.ids) do
    if id ~= node.id then
      node.send(id, { type = own.types.raft_compare, term = name.term, number = name.number,
        index = name.index, ids = name.ids, hash = hash })
    end
  end
  self:take(node.id, name, hash)
end

-- All servers encode at the same time, so a long pause would depose the leader. Most of a
-- snapshot's pause goes into sorting keys, which the hash does not need.
---@param part any
---@return string
local function encode_unsorted(part)
  local ok, text = pcall(json.encode, part)
  return ok and text or long_json(part)
end

-- Keeps pauses that may depose the leader as rare as those of snapshots.
---@param self raft.Comparison
---@param bytes integer of a part
---@param seconds number that it took to encode
local function note_pause(self, bytes, seconds)
  local may_be_slow = bytes > LARGE_PART or not self.server.machine.state.is_map
  if may_be_slow and seconds > self.server.timing.election_timeout / 2 then
    self.slow_at = self.server.log.snapshot.index
    node.log("raft: saving %d kB at once took %.1f s, so this node does not compare its state "
      .. "until its next snapshot. Give raft.start a `state` that has small parts, or raise "
      .. "`election`", bytes // 1000, seconds)
  end
end

-- Hashes the state and the schedule as they are now. Returns nil if they were replaced meanwhile.
---@param self raft.Comparison
---@return integer?
local function hash_state(self)
  local machine = self.server.machine
  local loads, sum, bytes = machine.loads, 0, 0
  local step_began = node.now()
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
    end
  end
  node.after(PAUSE, function()
    dispatch.will_retry()
    note_pause(self, bytes % STEP_BYTES, node.now() - step_began)
  end)
  self.bytes = bytes
  return sum
end

--- Lets the waiting machine go on, and hashes its state. Call it in a task of its own.
function Comparison:run()
  dispatch.will_retry()
  local machine, name = self.server.machine, self.name
  if self.index ~= machine.applied then
    return
  end
  self.index = false
  machine:plan_step(0)
  if not machine:can_read_state() or self.slow_at == self.server.log.snapshot.index then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() machine.reader = false end })
  machine.reader = true
  local ok, hash = pcall(hash_state, self)
  machine.reader = false
  if ok and hash then
    tell_all(self, name, hash)
  elseif not ok and not self.has_failed then
    node.log("raft: this node goes on without comparing its state: %s", tostring(hash))
  end
  self.has_failed = not ok
end

-- Returns the servers that have each hash, as in { "n0 n2", "n1" }.
---@param hashes table<string, integer?>
---@return string[]
local function groups_of(hashes)
  local groups, places = {}, {}
  for _, id in ipairs(node.ids) do
    local hash = hashes[id]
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
  for id in pairs(self.hashes) do
    self.disputed[id] = true
  end
  if text ~= self.difference then
    self.difference = text
    node.log("hearsay: warning raft: after entry %d, %s. All go on serving, and any group may be "
      .. "the right one. Or `save` depends on the order of `pairs`: see hearsay help live",
      self.name.index, text)
  end
end

---@param self raft.Comparison
local function note_agreement(self)
  for id in pairs(self.disputed) do
    if not self.hashes[id] then
      return
    end
  end
  self.disputed, self.difference = {}, nil
  node.log("raft: the nodes' states agree again, after entry %d", self.name.index)
end

---@param self raft.Comparison
---@return boolean
local function is_due(self)
  local log = self.server.log
  local bytes = self.has_failed and log.snapshot.size or self.bytes
  local interval = math.max(MIN_INTERVAL, bytes / BYTES_A_SECOND)
  if log:last() == self.name.index and not self.difference then
    interval = IDLE_FACTOR * interval
  end
  return node.now() - self.began >= interval and self.server.machine:can_read_state()
end

---@param self raft.Comparison
---@param peers raft.Peer[]
local function begin(self, peers)
  local server, ids = self.server, { node.id }
  for _, peer in ipairs(peers) do
    if peer.is_old == false and not peer:is_silent() then
      table.insert(ids, peer.id)
    end
  end
  if ids[2] then
    tell_all(self,
      { term = server.term, number = self.name.number + 1, index = server.log:last(), ids = ids })
  end
end

--- Call this periodically. It judges the hashes so far, and a leader begins the next comparison.
function Comparison:poll()
  local groups, replication = groups_of(self.hashes), self.server.replication
  if groups[2] then
    note_difference(self, groups)
  elseif self.difference then
    note_agreement(self)
  end
  if replication and is_due(self) then
    begin(self, replication.peers)
  end
end

return comparison
