-- Creates the guards of one server, and is the protocol's only way to reach them. The protocol
-- calls the methods below, and does not know which guard answers (scripts/lint/lua-layers checks
-- this). The state machine, the status and the guards themselves also use the fields.

local checkpoints = require "hearsay.raft.guards.checkpoints"
local cluster = require "hearsay.internal.cluster"
local comparison = require "hearsay.raft.guards.comparison"
local deployment = require "hearsay.raft.guards.deployment"
local history = require "hearsay.raft.guards.history"
local node = require "hearsay"
local old_crash = require "hearsay.raft.guards.old_crash"
local rescue = require "hearsay.raft.guards.rescue"
local rollout = require "hearsay.raft.guards.rollout"
local service = require "hearsay.raft.guards.service"
local setup = require "hearsay.raft.guards.setup"
local startup = require "hearsay.internal.startup"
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
---@field versions raft.Versions Upgrades the data for a script with a higher version.
---@field deployment raft.Deployment Lets one `apply` compute each entry.
---@field hand_out_until? number It is set once the host has announced that this server is about to
---  stop. See hearsay.raft.guards.rollout.
---@field has_old_peer? true A survey has found a peer of release 0.19.0.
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
  end
  self.deployment = deployment.new(server, self,
    self.history and old_crash.has_left_changes(server, self.versions:check_disk()))
  self.checkpoints = checkpoints.new(server, self)
  self.comparison = comparison.start(server, self)
  self.verdict = verdict.new(server, self)
  self.setup = setup.new(server, self.history)
end

--- Records in the journal whose data it now holds. The server calls this before it votes or accepts
--- entries.
function Guards:take_part()
  local server = self.machine.server
  self.deployment:forget_old_crash(false)
  if self.history then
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
  self.deployment:forget_old_crash(true)
end

--- Why the guards keep this server from serving, if they do. The text continues "this node".
---@return string?
function Guards:why_unavailable()
  return self.stranger or self.verdict:why_unavailable()
end

--- The log calls this before the leader's entries or snapshot replace the entries after an index.
---@param index integer
---@param is_contradicted? boolean whether the leader is known to contradict the server's state
function Guards:before_overwrite(index, is_contradicted)
  if self.history then
    local applied = math.max(self.history.applied, self.rescue.log.snapshot.index)
    if index < applied or is_contradicted then
      self.rescue:keep_replaced(applied)
    end
    self.history:rewind(index)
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
  if trouble and self.verdict.is_outvoted then
    self.verdict:await_repair(deadline)
    trouble = self.machine:why_unavailable()
  end
  local may_wait = self.setup:note_request()
  if trouble and not may_wait then
    return trouble
  end
  return self.deployment:why_refuse()
end

--- Lets a request wait if this server may be about to switch to its script. A request of on_init
--- waits in any case, since its failure could keep the node from starting.
function Guards:await_switch()
  if self.deployment.is_waiting then
    self.setup:note_request()
    self.deployment:await_switch(startup.unfinished_inits[coroutine.running()] ~= nil)
  end
end

--- Returns the index that a snapshot must reach, if a follower should ask this leader for one.
---@param leader string
---@param leader_commit integer the highest commit index that it has sent
---@param offer? integer the index that it offers
---@return integer?
function Guards:wanted_snapshot(leader, leader_commit, offer)
  if self.deployment:needs_any_state(leader_commit)
    or self.verdict.is_outvoted and self.verdict:wants_state_of(leader) then
    return math.max(1, self.machine.server.commit)
  end
  return offer and self.deployment:takes_offer(offer) and offer or nil
end

--- Adds the guards' fields to a follower's ack. A leader switches to a script as soon as the last
--- server names it, so this one does that only after its setup. A leader of release 0.19.0 reads
--- `script_version` in place of `fingerprint`.
---@param ack table
function Guards:add_to_ack(ack)
  if self.setup:is_ready() then
    ack.fingerprint = self.deployment.own.fingerprint
    ack.script_version = self.machine.server.options.version
  end
  ack.lacks, ack.is_stopping = self.deployment:lack(), self:is_stopping() or nil
  ack.applied = ack.lacks and self.deployment:ability().applied
  ack.wants_vote = self.comparison:wants_vote() or nil
end

--- Notes whether the leader of a follower waits for a deployment.
---@param waits? boolean
function Guards:note_leader(waits)
  self.deployment.leader_waits = waits
end

--- Notes that this server is about to stop.
function Guards:note_stop()
  self.hand_out_until = rollout.hand_out_until(self.machine.server)
end

---@return boolean
function Guards:is_stopping()
  return self.hand_out_until ~= nil
end

--- Whether this server waits for a deployment, and so neither applies changes nor serves.
---@return boolean
function Guards:is_waiting()
  return self.deployment.is_waiting
end

--- Whether a leader may append the changes of a follower with this fingerprint.
---@param fingerprint? string
---@return boolean
function Guards:is_in_force(fingerprint)
  return self.deployment:is_in_force(fingerprint)
end

--- Returns what the guards add to this server's answer to raft_survey.
---@return raft.Ability
function Guards:ability()
  return self.deployment:ability()
end

--- Notes a peer's answer to raft_survey.
---@param reply {ability: raft.Ability?}
function Guards:note_peer(reply)
  self.has_old_peer = self.has_old_peer or not reply.ability or nil
end

--- Whether some server could apply the entries that this one would commit as the leader.
---@return boolean
function Guards:can_be_applied()
  return self.deployment:can_be_applied()
end

--- Whether the deployment lets this leader hand over to a follower.
---@param peer raft.Peer
---@return boolean
function Guards:may_succeed(peer)
  return rollout.may_succeed(self.deployment, peer)
end

--- Whether this leader, which is about to stop, should do so without a successor.
---@return boolean
function Guards:should_withdraw()
  return rollout.should_withdraw(self.deployment)
end

--- Whether this leader waits for a deployment, and a follower is closer to serving.
---@return boolean
function Guards:has_better_leader()
  return self.deployment.is_waiting and rollout.has_better(self.deployment)
end

---@param self raft.Guards
---@return integer? version the script's, if the data has a lower one
local function new_version(self)
  return self.versions.own > self.versions.group and self.versions.own or nil
end

--- Returns the version and the rules that a leader's first entry sets, if any.
---@param is_new_group boolean
---@return integer?
---@return raft.Rules?
function Guards:first_settings(is_new_group)
  if is_new_group then
    return new_version(self), not self.has_old_peer and self.deployment.own or nil
  end
  return nil, self.deployment:last_rules()
end

--- Returns the version and the rules that the leader should log in this round, if any.
---@param replication raft.Replication
---@return integer?
---@return raft.Rules?
function Guards:due_settings(replication)
  if rollout.is_switch_due(self.deployment, replication) and self.setup:is_ready() then
    return new_version(self), self.deployment.own
  end
end

--- Decides which waiting followers the leader offers a snapshot in this round.
---@param replication raft.Replication
function Guards:make_offers(replication)
  rollout.make_offers(self.deployment, replication)
end

--- Takes a checkpoint for a server that is about to stop. The log keeps the changes if this fails.
---@param is_forced boolean whether to ignore the budget of checkpoints
function Guards:try_checkpoint(is_forced)
  if is_forced or self.checkpoints:is_affordable() then
    pcall(self.checkpoints.take, self.checkpoints)
  end
end

return guards
