-- Acts on a comparison of the servers' states (hearsay.raft.guards.comparison). A server is
-- "outvoted" if a majority of the group agrees on another state. It then refuses its clients, backs
-- its state up (hearsay.raft.guards.copies), and loads a snapshot of the leader. Meanwhile it still
-- stores entries and takes part in elections, and if it leads, it hands over. So a verdict never
-- costs the group its majority.
--
-- - Only a vote can outvote a server. A vote uses a hash that the order of `pairs` does not affect:
--   see state.tolerant_hash.
-- - An outvoted server's ballot does not count. So the majority of a vote always keeps serving.
-- - A state that came from a leader's snapshot is "unconfirmed" until it has agreed with a
--   majority, or with all servers. Its ballot does not count either. Otherwise a damaged leader and
--   its copy would outvote the server that is right.
-- - A script may add a default or the time to the data that it loads (see rescue.lua), and so
--   differ from servers that have not restarted. Only a majority that includes it can outvote it.
--
-- A durable server stores its standing in the journal, in the last record under the key "standing".

local cluster = require "hearsay.internal.cluster"
local copies = require "hearsay.raft.guards.copies"
local host = require "hearsay.host"
local node = require "hearsay"

local KEY = "standing"
local POLL = 0.005 -- seconds between two checks while a request waits for a repair

---@alias raft.Standing "outvoted"|"unconfirmed"

--- A server's part in a comparison.
---@class raft.Ballot
---@field hash integer The hash of its state.
---@field vote? integer The tolerant hash of its state, if the comparison is a vote.
---@field script? string The hash of its script. Without it, the ballot does not count.
---@field standing? raft.Standing Why the ballot does not count.

---@class raft.Verdict
---@field server raft.Server
---@field guards raft.Guards
---@field standing? raft.Standing It is nil while the state is this server's own, and undisputed.
---@field is_outvoted boolean Whether `standing` is "outvoted".
---@field sources table<string, boolean> The servers whose state may replace an outvoted state.
---@field was_repaired boolean The running script has been outvoted and repaired before.
---@field has_backup boolean The backup of the outvoted state has been attempted.
local Verdict = {}
Verdict.__index = Verdict

local verdict = {}

---@param server raft.Server
---@param guards raft.Guards
---@return raft.Verdict
function verdict.new(server, guards)
  local journal = server.log.journal
  local last = journal and cluster.peers[1] and journal:last(KEY)
  local standing = last and assert(journal):entries(KEY, last, 1)[1][2] or nil
  return setmetatable({ server = server, guards = guards, standing = standing,
    is_outvoted = standing == "outvoted", sources = {}, was_repaired = false,
    has_backup = false }, Verdict)
end

-- Changes the standing. Raises if the journal refuses the record, but changes it even then.
---@param self raft.Verdict
---@param standing? raft.Standing
local function set(self, standing)
  if standing ~= self.standing then
    self.standing, self.is_outvoted = standing, standing == "outvoted"
    self.sources, self.has_backup = {}, false
    self.server.log:replace(KEY, standing or false)
  end
end

--- Why this server does not serve, if it is outvoted. The text continues "this node".
---@return string?
function Verdict:why_unavailable()
  if self.is_outvoted then
    return "has another state than the majority, and waits for the majority's"
  end
end

---@class raft.Tally
---@field majority? integer The hash on which a majority of the group agrees.
---@field is_unanimous boolean Every server of the group has this server's hash.
---@field are_all_outvoted boolean Every server of the group says that it is outvoted.

---@param ballots table<string, raft.Ballot>
---@param field "hash"|"vote"
---@param quorum integer
---@return raft.Tally
local function count(ballots, field, quorum)
  local tally, counts = { is_unanimous = true, are_all_outvoted = true }, {}
  for _, id in ipairs(cluster.ids) do
    local ballot = ballots[id] or {}
    local hash = ballot[field]
    tally.is_unanimous = tally.is_unanimous and hash == ballots[node.id][field]
    tally.are_all_outvoted = tally.are_all_outvoted and ballot.standing == "outvoted"
    if hash and ballot.script and not ballot.standing then
      counts[hash] = (counts[hash] or 0) + 1
      if counts[hash] >= quorum then
        tally.majority = hash
      end
    end
  end
  return tally
end

-- Finds the servers from which this outvoted server may take the state. If the majority has fallen
-- apart since the verdict, that is any server that serves.
---@param self raft.Verdict
---@param ballots table<string, raft.Ballot>
---@param majority? integer
local function find_sources(self, ballots, majority)
  self.sources = {}
  for id, ballot in pairs(ballots) do
    if ballot.vote and ballot.standing ~= "outvoted" then
      self.sources[id] = majority == nil or ballot.vote == majority
    end
  end
end

-- Whether the way in which this server's script loads and saves explains why it differs from a
-- majority of other scripts.
---@param self raft.Verdict
---@param ballots table<string, raft.Ballot>
---@param majority integer
---@return boolean
local function is_excused(self, ballots, majority)
  for _, ballot in pairs(ballots) do
    if ballot.vote == majority and ballot.script == ballots[node.id].script then
      return false
    end
  end
  local rescue = self.guards.rescue
  return rescue ~= nil and rescue:is_inexact()
end

--- Draws the conclusion from the ballots that have arrived so far.
---@param name raft.ComparisonName
---@param ballots table<string, raft.Ballot>
function Verdict:judge(name, ballots)
  local server, field = self.server, name.is_vote and "vote" or "hash"
  local mine = ballots[node.id] and ballots[node.id][field]
  if not mine then
    return
  end
  local tally, was_outvoted = count(ballots, field, server.quorum), self.is_outvoted
  -- Only restored disks can make all servers outvoted. No better state is left then.
  if tally.majority == mine or tally.is_unanimous or tally.are_all_outvoted then
    pcall(set, self, nil)
  elseif name.is_vote and tally.majority and not is_excused(self, ballots, tally.majority) then
    pcall(set, self, "outvoted")
  end
  if self.is_outvoted and name.is_vote then
    find_sources(self, ballots, tally.majority)
  end
  if self.is_outvoted ~= was_outvoted then
    if self.is_outvoted then
      node.log("hearsay: warning raft: this node has another state than the majority after entry "
        .. "%d, so it stops serving until it has the majority's", name.index)
      node.spawn(server.status.try_sync, server.status) -- a crash must not undo the verdict
    end
    server.status:check_service()
  end
end

---@param self raft.Verdict
local function back_up(self)
  host.will_retry()
  local machine = self.server.machine
  if not self.is_outvoted or self.has_backup or not machine:can_read_state() then
    return
  end
  local key = "outvoted " .. machine.applied
  local ok, why = copies.write_state(machine, key)
  self.has_backup = self.is_outvoted
  if ok then
    node.log('raft: %s has the outvoted state, as "%s"', copies.FILE, key)
  else
    node.log("hearsay: warning raft: cannot copy the outvoted state: %s", tostring(why))
  end
end

--- Whether this server should ask a leader for its state now. If only the backup is missing, this
--- begins the backup.
---@param leader string
---@return boolean
function Verdict:wants_state_of(leader)
  if not self.sources[leader] then
    return false
  elseif self.server.log.journal and not self.has_backup then
    node.spawn(back_up, self)
    return false
  end
  return true
end

--- Call this before the log stores a leader's snapshot.
function Verdict:before_install()
  if not self.is_outvoted then
    set(self, "unconfirmed")
  end
end

--- Call this once the log has a leader's snapshot, and the machine has begun to load it.
function Verdict:after_install()
  self.guards.comparison:note_new_state()
  if self.is_outvoted then
    self.was_repaired = true
    pcall(set, self, "unconfirmed")
    self.server.status:check_service()
  end
end

--- Waits while a repair may be under way, so that a short repair fails no request.
---@param deadline number the latest time to return
function Verdict:await_repair(deadline)
  while self.is_outvoted and node.now() < deadline do
    node.sleep(POLL)
  end
end

return verdict
