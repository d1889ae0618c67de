-- Creates the guards of one server, and is the protocol's only way to reach them. The protocol
-- calls the methods below, and does not know which guard answers (scripts/lint/lua-layers checks
-- this). The state machine, the status and the guards themselves also use the fields.

local checkpoints = require "hearsay.raft.guards.checkpoints"
local cluster = require "hearsay.internal.cluster"
local comparison = require "hearsay.raft.guards.comparison"
local history = require "hearsay.raft.guards.history"
local node = require "hearsay"
local rescue = require "hearsay.raft.guards.rescue"
local service = require "hearsay.raft.guards.service"
local setup = require "hearsay.raft.guards.setup"
local succession = require "hearsay.raft.guards.succession"
local verdict = require "hearsay.raft.guards.verdict"
local versions = require "hearsay.raft.guards.versions"

--- The first three guards detect divergent replicas, and the others protect from changed scripts.
---@class raft.Guards
---@field comparison raft.Comparison Reports the servers whose states differ.
---@field verdict raft.Verdict Stops and repairs a server that a majority has outvoted.
---@field agreement raft.Agreement|false Lets the simulator compare the replicas at each entry.
---@field history raft.History|false Records which entries raised errors, if the server is durable.
---@field rescue? raft.Rescue Detects a `load` that alters a snapshot, if the server is durable.
---@field checkpoints raft.Checkpoints Takes snapshots early, so that no entry is applied again.
---@field setup raft.Setup Retries entries that failed because on_init had not finished.
---@field versions raft.Versions Upgrades the data once every server runs a newer script.
---@field succession? raft.Succession Keeps a changed script from serving what it has replayed after
---  a crash, if the server is durable.
---@field private machine raft.Machine
---@field stranger? string Why this server must not join its peers. The text continues "this node".
local Guards = {}
Guards.__index = Guards

local guards = {}

---@return raft.Guards
function guards.new()
  return setmetatable({ history = false }, Guards)
end

--- Creates the guards that keep records in the journal. A durable log calls this once it has read
--- its own records, and before it changes any.
---@param log raft.Log
function Guards:read_journal(log)
  self.history = history.read(assert(log.journal), log:last())
  self.rescue = rescue.read(log, self.history.script)
end

--- Creates the other guards, once the server has its log and its machine. Raises if the data on
--- disk belongs to another service, or is too new for the script.
---@param server raft.Server
function Guards:start(server)
  self.machine = server.machine
  self.agreement = node.is_checked
    and require("hearsay.raft.guards.agreement").new(server.machine.state, server.options.apply)
  self.versions = versions.new(server, self.history)
  if self.history then
    service.check(server.log, self.history, server.options.name)
    self.succession = succession.read(server, self.versions:check_disk())
  end
  self.checkpoints = checkpoints.new(server, self)
  self.comparison = comparison.start(server, self)
  self.verdict = verdict.new(server, self)
  self.setup = setup.new(server, self.history)
end

--- Records in the journal whose data it now holds. The server calls this before it votes or accepts
--- entries. Raises if the server needs a peer's state, and has no peers.
function Guards:take_part()
  local server = self.machine.server
  if self.history then
    assert(self.succession):begin()
    service.claim(server.log, self.history, server.options.name)
  end
end

--- Keeps a joining server from serving while a peer runs another service.
---@param replies table<string, {service: string?, term: integer}> the peers' replies to its survey
function Guards:check_services(replies)
  local server = self.machine.server
  local name = server.options.name
  self.stranger = nil
  for _, id in ipairs(name and cluster.peers or {}) do
    local theirs = replies[id].service
    if theirs and theirs ~= name then
      self.stranger = ("runs the service %q, but %s runs %q. Give all nodes the same script, and "
        .. "each service its own --cluster"):format(name, id, theirs)
      if self.history and replies[id].term > 0 and not server.log.is_copy then
        service.hand_over(server.log, theirs) -- the leader's entries reach this new log in any case
      end
      return
    end
  end
end

--- Whether the last `check_services` has found a peer of another service.
---@return boolean
function Guards:is_stranger()
  return self.stranger ~= nil
end

--- Call this once the log has a leader's snapshot, and the machine has begun to load it.
function Guards:after_install()
  self.verdict:after_install()
  if self.succession then
    self.succession:after_install()
  end
end

--- Whether the state comes from a replay that must not be used. This server must then not serve,
--- lead or save its state.
---@return boolean
function Guards:distrusts_replay()
  return self.succession ~= nil and self.succession.is_waiting
end

--- Why the guards keep this server from serving, if they do. The text continues "this node".
---@return string?
function Guards:why_unavailable()
  return self.stranger or self.succession and self.succession:why_unavailable()
    or self.verdict:why_unavailable()
end

--- The log calls this before the leader's entries or snapshot replace the entries after an index.
---@param index integer
function Guards:before_overwrite(index)
  if self.history then
    self.history:rewind(index)
  end
  if self.succession then
    self.succession:before_overwrite(index)
  end
end

--- A durable log calls this once a snapshot has replaced the entries up to an index.
---@param index integer
function Guards:after_compaction(index)
  assert(self.history):drop_to(index)
end

--- Whether a majority has another state. This server must then not serve, lead or send snapshots.
---@return boolean
function Guards:is_outvoted()
  return self.verdict.is_outvoted
end

--- Why a client's request must be refused, if it must. It may wait for a repair of the state.
---@param deadline number the latest time to return
---@return string? why continues "this node"
function Guards:why_refuse(deadline)
  local trouble = self.machine:why_unavailable()
  if trouble and self:distrusts_replay() then
    assert(self.succession):await_state(deadline)
    trouble = self.machine:why_unavailable()
  elseif trouble and self.verdict.is_outvoted then
    self.verdict:await_repair(deadline)
    trouble = self.machine:why_unavailable()
  end
  local may_wait = self.setup:note_request()
  if trouble and not may_wait then
    return trouble
  end
end

--- Whether a follower may handle an append. If not, it must not answer either.
---@param has_snapshot boolean whether the append carries a part of a snapshot
---@return boolean
function Guards:may_follow(has_snapshot)
  if has_snapshot then
    self.machine:replay() -- before the snapshot hides the entries
    if self.setup:delays_replay() then
      return false
    end
  end
  return not (self.history and self.history.refusal)
end

--- Whether a follower should ask this leader for a snapshot, to repair its state.
---@param leader string
---@param leader_commit integer the highest commit index that it has sent
---@return boolean
function Guards:wants_state_of(leader, leader_commit)
  if self:distrusts_replay() then
    return assert(self.succession):wants_state(leader_commit)
  end
  return self.verdict.is_outvoted and self.verdict:wants_state_of(leader)
end

--- Returns the two fields that the guards add to a follower's ack.
---@return integer? script_version
---@return boolean wants_vote
function Guards:ack_fields()
  return self.setup:ready_version(), self.comparison:wants_vote()
end

--- Notes the version of a peer's script, from its answer to raft_survey.
---@param version integer
function Guards:note_peer_version(version)
  self.versions.first = math.min(self.versions.first, version)
end

--- Returns the version that the first entry of a new group sets, or 0 for none.
---@return integer
function Guards:first_version()
  return self.versions.first
end

--- Returns the version to which the leader should upgrade the group in this round, if any.
---@param replication raft.Replication
---@return integer?
function Guards:due_version(replication)
  return self.versions:due(replication)
end

--- Takes a checkpoint for a server that is about to stop. The log keeps the changes if this fails.
---@param is_forced boolean whether to ignore the budget of checkpoints
function Guards:try_checkpoint(is_forced)
  if is_forced or self.checkpoints:is_affordable() then
    pcall(self.checkpoints.take, self.checkpoints)
  end
  if is_forced and self.succession then
    pcall(self.succession.note_stop, self.succession)
  end
end

return guards
