-- Makes sure that one `apply` computes each entry, while the servers' scripts are being replaced.
--
-- Some entries name an `apply`, by its raft.Rules (hearsay.raft.fingerprint). Those rules are "in
-- force" until the next such entry, and a snapshot records them. A server whose own rules are not
-- alike "waits". It stores entries and votes, but it applies no change and refuses its clients. It
-- still passes the entries that change nothing, and is "blocked" at the first one that does.
--
-- Safety rests on these four points:
--
-- 1. A server applies a change only if its rules are alike to those in force at that entry. That
--    depends on committed entries alone, so no election, restart or rollback can affect it.
-- 2. An entry that names rules runs no scheduled operation, so every script can pass it. If it also
--    raises the version, only a script with those rules runs its `upgrade`.
-- 3. A waiting server saves its state only if it has applied changes since its snapshot. So a
--    snapshot comes from the rules that computed it, and a rollback finds it untouched.
-- 4. A leader appends a change only if both its own rules and the sender's are in force.
--
-- The rest keeps the group serving:
--
-- - A waiting leader hands over to a follower that serves, or that is at least not blocked.
-- - A leader logs its own rules once it has applied its whole log, and all running servers have
--   them. Until then a waiting leader appends nothing that could block a server.
-- - The last server with the rules in force sends the others its state before it stops. If that
--   takes long and it has a disk, it brings the state along when it returns with the new script.
-- - A server that cannot apply its whole log stands for election only for a peer that can. As the
--   leader it would commit changes that nobody can apply, where another leader may discard them.
-- - A waiting follower gets each snapshot that shortens the leader's log, which bounds its own.
--
-- A log of release 0.19.0 or earlier names no rules, and every script applies it. The first rules
-- are logged once all servers run a later release, since 0.19.0 refuses such an entry.

local background = require "hearsay.raft.protocol.background"
local cluster = require "hearsay.internal.cluster"
local codec = require "hearsay.raft.protocol.codec"
local fingerprint = require "hearsay.raft.fingerprint"
local host = require "hearsay.host"
local node = require "hearsay"
local old_crash = require "hearsay.raft.guards.old_crash"
local own = require "hearsay.internal.own"

local POLL = 0.01 -- seconds between two checks while a request waits for the switch
local OLD_CRASH = { fingerprint = "", script = "the script that crashed under release 0.19.0" }

--- What a waiting server lacks: only the switch to its rules, or also the leader's state.
---@alias raft.Lack "switch"|"state"

--- What decides whether a server can apply a log.
---@class raft.Ability
---@field fingerprint string
---@field applied integer Its state has the entries up to this index.
---@field due_us? integer When the first operation of its schedule is due.

---@class raft.Deployment
---@field server raft.Server
---@field guards raft.Guards
---@field own raft.Rules
---@field current? raft.Rules The rules in force after the last applied entry.
---@field since integer No change of earlier rules follows this index.
---@field needs? raft.Rules The rules that the next entry needs, if this server is blocked.
---@field is_waiting boolean
---@field leader_waits? boolean The last append came from a waiting leader.
---@field helpful_until number Until this time, a peer is known to be able to apply this log.
local Deployment = {}
Deployment.__index = Deployment

local deployment = {}

-- Whether a script may apply entries under some rules.
---@param print string its fingerprint
---@param rules? raft.Rules
---@return boolean
local function obeys(print, rules)
  return not rules or fingerprint.are_alike(print, rules.fingerprint)
end

---@param server raft.Server
---@param guards raft.Guards
---@param has_old_crash boolean see hearsay.raft.guards.old_crash
---@return raft.Deployment
function deployment.new(server, guards, has_old_crash)
  local self = setmetatable({ server = server, guards = guards, own = server.options.rules,
    since = 0, needs = has_old_crash and OLD_CRASH or nil, is_waiting = false,
    helpful_until = -math.huge }, Deployment)
  local first = server.log:entry_at(1) -- without a snapshot, the best that is known until a commit
  self:set(first and codec.rules(first), self.needs)
  return self
end

-- Notes the rules in force, and whether the server is blocked.
---@param current? raft.Rules
---@param needs? raft.Rules
function Deployment:set(current, needs)
  local is_waiting = needs ~= nil or not obeys(self.own.fingerprint, current)
  local has_changed = is_waiting ~= self.is_waiting
  self.current, self.needs, self.is_waiting = current, needs, is_waiting
  if has_changed then
    host.declare("wait", { part = "raft deployment", ids = is_waiting and cluster.ids or nil })
    node.log("raft: this node %s", self:describe_wait() or "has the group's `apply`, and serves")
  end
end

--- Call this when the machine begins to load the log's snapshot.
---@param rules? raft.Rules those of the snapshot
function Deployment:note_load(rules)
  self.since = self.server.log.snapshot.index
  self:set(rules, self.needs == OLD_CRASH and OLD_CRASH or nil)
end

--- Call this when the machine has applied an entry that names rules.
---@param index integer
---@param rules raft.Rules
function Deployment:note_switch(index, rules)
  self.since = index
  self:set(rules, nil)
end

--- Call this when the server starts, and when it has stored a leader's snapshot.
---@param has_new_snapshot boolean
function Deployment:forget_old_crash(has_new_snapshot)
  local log = self.server.log
  if log.journal and (has_new_snapshot or self.needs ~= OLD_CRASH) then
    old_crash.forget(log)
    self.needs = nil
  end
end

-- Returns the rules that an entry needs, or nil if every script may pass it.
---@param self raft.Deployment
---@param index integer
---@param in_force? raft.Rules before that entry
---@param due_us? integer
---@return raft.Rules?
local function needed_at(self, index, in_force, due_us)
  local log, history = self.server.log, self.guards.history
  local entry = log:entry_at(index)
  local rules, version = codec.rules(entry), codec.version(entry)
  if rules then -- an `upgrade` that has failed here must give way to a corrected one
    return version and not (history and history.errors[index]) and rules or nil
  elseif version or codec.origin(entry) or log:time_at(index) >= (due_us or math.huge) then
    return in_force
  end
end

--- Whether the machine may apply the next entry. If not, the server is blocked.
---@param index integer
---@return boolean
function Deployment:admit(index)
  if not self.needs then
    local needed = needed_at(self, index, self.current, self.server.machine.schedule:next_us())
    if not obeys(self.own.fingerprint, needed) then
      self:set(self.current, needed)
    end
  end
  return not self.needs
end

---@return raft.Ability
function Deployment:ability()
  local machine = self.server.machine
  return { fingerprint = self.own.fingerprint, due_us = machine.schedule:next_us(),
    applied = math.max(machine.applied, self.server.log.snapshot.index) }
end

-- Returns the first rules that would keep a server from applying the rest of this server's log.
---@param ability raft.Ability
---@return raft.Rules?
function Deployment:obstacle(ability)
  if self.needs == OLD_CRASH then
    return OLD_CRASH
  end
  local log, in_force = self.server.log, self.current
  for index = self:ability().applied + 1, log:last() do
    host.next_slice()
    local needed = index > ability.applied and needed_at(self, index, in_force, ability.due_us)
    if needed and not obeys(ability.fingerprint, needed) then
      return needed
    end
    in_force = codec.rules(log:entry_at(index)) or in_force
  end
end

---@param self raft.Deployment
---@param id string
local function ask_for_help(self, id)
  host.will_retry()
  local seconds = self.server.timing.election_timeout
  local reply = background.rpc(id, { type = own.types.raft_survey }, seconds)
  if reply and reply.ability and not self:obstacle(reply.ability) then
    self.helpful_until = node.now() + seconds
  end
end

--- Whether this server or a peer can apply this server's whole log. If neither is known to, this
--- asks the peers, so a later call may return true.
---@return boolean
function Deployment:can_be_applied()
  if node.now() < self.helpful_until or not self:obstacle(self:ability()) then
    return true
  end
  for _, id in ipairs(cluster.peers) do
    node.spawn(ask_for_help, self, id)
  end
  return false
end

--- Returns the last rules in the log of a waiting server. As a new leader it repeats them in its
--- first entry, since any other entry could make a scheduled operation due.
---@return raft.Rules?
function Deployment:last_rules()
  if not self.is_waiting then
    return nil
  end
  local log, rules = self.server.log, self.current
  for index = self:ability().applied + 1, log:last() do
    host.next_slice()
    rules = codec.rules(log:entry_at(index)) or rules
  end
  return rules
end

--- Whether a leader may append the changes of a server with this fingerprint.
---@param print? string nil for release 0.19.0
---@return boolean
function Deployment:is_in_force(print)
  return not print or obeys(print, self.current)
end

---@return raft.Lack?
function Deployment:lack()
  if self.is_waiting then
    return (self.needs or self.server.machine.phase == "loading") and "state" or "switch"
  end
end

--- Whether a follower should ask for the snapshot that its leader offers.
---@param index integer the snapshot reaches at least this entry
---@return boolean
function Deployment:takes_offer(index)
  return self.is_waiting and self.server.machine.phase ~= "loading"
    and index > self:ability().applied
end

--- Whether a follower needs the state of any leader, because of a crash under release 0.19.0. The
--- snapshot covers the commit index. A server that asks for it confirms no entries, so it must not
--- ask a leader that still needs its ack to commit that far.
---@param leader_commit integer
---@return boolean
function Deployment:needs_any_state(leader_commit)
  local server = self.server
  return self.needs == OLD_CRASH and leader_commit >= server.commit
    and server.log:term_at(server.commit) == server.term
end

--- Whether this server knows a leader that serves.
---@return boolean
function Deployment:is_served()
  local server = self.server
  if server.replication then
    return not self.is_waiting
  end
  return server.leader ~= nil and not self.leader_waits
end

--- Lets a request wait while the switch may be near, which is while no other server serves.
---@param is_patient boolean whether to wait until this server serves, however long that takes
function Deployment:await_switch(is_patient)
  local deadline = node.now() + self.server.timing.request_timeout
  while self.is_waiting and (is_patient or not self:is_served() and node.now() < deadline) do
    node.sleep(POLL)
  end
end

--- Says what a waiting server waits for. The text continues "this node".
---@param last? raft.Rules the result of `last_rules`, which is more exact but reads the log
---@return string?
function Deployment:describe_wait(last)
  local rules = self.is_waiting and (self.needs or self.current)
  if not rules then
    return nil
  end
  if rules == OLD_CRASH or obeys(self.own.fingerprint, last or rules) then
    ---@cast rules raft.Rules
    return "waits for the leader's state, since its log has changes of " .. rules.script
  end
  return ("waits until all running nodes have its script, since the group's `apply` is that of %s")
    :format((last or rules).script)
end

--- Why a waiting server refuses a client. The text continues "this node".
---@return string?
function Deployment:why_refuse()
  return self.is_waiting and not self:is_served() and self:why_stuck() or self:describe_wait()
end

--- Says how to go on if no server serves, and the scripts may be the cause. The text continues
--- "this node".
---@return string?
function Deployment:why_stuck()
  local obstacle = self:obstacle(self:ability())
  if obstacle then
    return ("has entries that only another script can apply, and no node serves. Run %s on this "
      .. "node until the cluster is healthy. Then stop it, and deploy again")
      :format(obstacle.script)
  elseif self.server.leader then
    return "waits until all running nodes, and a majority, have the same script. No node serves"
  end
end

return deployment
