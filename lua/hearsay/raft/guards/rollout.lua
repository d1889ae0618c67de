-- The leader's decisions in a deployment: when to log its own rules, who should lead in its place,
-- and which waiting followers get its state. See hearsay.raft.guards.deployment.

local fingerprint = require "hearsay.raft.fingerprint"
local node = require "hearsay"

-- Election timeouts for which a durable server that stops hands out its state. Nobody serves
-- meanwhile, and a large state is back sooner if that server restarts.
local PATIENCE = 2
-- How close a server is to serving, by what it lacks.
local RANKS = { state = 0, switch = 1, nothing = 2 }

local rollout = {}

-- Whether enough servers have the leader's rules. Those that do not answer, or are about to stop,
-- do not count as running. The first rules of an older log need all servers.
---@param deployment raft.Deployment
---@param peers raft.Peer[]
---@return boolean
local function is_complete(deployment, peers)
  local count = 1
  for _, peer in ipairs(peers) do
    if not (peer:is_silent() or peer.is_stopping) then
      if not (peer.fingerprint and fingerprint.are_alike(peer.fingerprint,
        deployment.own.fingerprint)) then
        return false
      end
      count = count + 1
    end
  end
  return count >= (deployment.current and deployment.server.quorum or #peers + 1)
end

--- Whether the leader should log its own rules in this round. It also does so after a deployment
--- that has left `apply` unchanged, so that the log names a script which the operator still has.
---@param deployment raft.Deployment
---@param replication raft.Replication
---@return boolean
function rollout.is_switch_due(deployment, replication)
  local server, current = deployment.server, deployment.current
  local is_needed = deployment.is_waiting or not current or current.script ~= deployment.own.script
  local must_have = deployment.is_waiting and server.log:last()
    or math.max(replication.first, replication.switched)
  return is_needed and server.machine:is_usable() and server.machine.applied >= must_have
    and is_complete(deployment, replication.peers)
end

-- Returns the ranks of the running followers that are closest to serving, and farthest from it.
-- It leaves out those that have yet to answer in this term.
---@param replication raft.Replication
---@return number best
---@return number worst
local function ranks(replication)
  local best, worst = -math.huge, math.huge
  for _, peer in ipairs(replication.peers) do
    if peer.echo and not (peer:is_silent() or peer.is_stopping) then
      local rank = RANKS[peer.lacks or "nothing"]
      best, worst = math.max(best, rank), math.min(worst, rank)
    end
  end
  return best, worst
end

--- Returns the time until which a server that begins to stop may hand out its state.
---@param server raft.Server
---@return number
function rollout.hand_out_until(server)
  return server.log.journal and node.now() + PATIENCE * server.timing.election_timeout or math.huge
end

-- Whether the leader should hand out its state, as it stops, and no other one serves.
---@param deployment raft.Deployment
---@return boolean
local function is_last(deployment)
  local deadline = deployment.guards.hand_out_until
  return deadline ~= nil and node.now() < deadline and not deployment.is_waiting
    and ranks(deployment.server.replication) < RANKS.nothing
end

--- Whether a leader that stops should do so without a successor, since no follower has got its
--- state in time. A follower that is still taking that state could not even take over.
---@param deployment raft.Deployment
---@return boolean
function rollout.should_withdraw(deployment)
  return not (deployment.is_waiting or is_last(deployment))
    and ranks(deployment.server.replication) == RANKS.state
end

--- Whether a follower is closer to serving than the leader.
---@param deployment raft.Deployment
---@return boolean
function rollout.has_better(deployment)
  return ranks(deployment.server.replication) > RANKS[deployment:lack() or "nothing"]
end

--- Whether the leader may hand over to a follower. It takes one of those that are closest to
--- serving. The last server that serves leads until it stops, and has handed out its state.
---@param deployment raft.Deployment
---@param peer raft.Peer
---@return boolean
function rollout.may_succeed(deployment, peer)
  local best, worst = ranks(deployment.server.replication)
  if peer.is_stopping or RANKS[peer.lacks or "nothing"] < best then
    return false
  end
  return deployment.is_waiting or not peer.lacks
    or deployment.guards:is_stopping() and (worst > RANKS.state or not is_last(deployment))
end

-- Returns the index that a waiting follower's snapshot should reach.
---@param deployment raft.Deployment
---@param peer raft.Peer
---@return integer
local function index_for(deployment, peer)
  local server = deployment.server
  if peer.lacks == "state" and is_last(deployment) then
    return server.machine.applied
  elseif peer.lacks == "state" and not deployment.is_waiting and peer.fingerprint
    and deployment:is_in_force(peer.fingerprint) then
    return math.max(deployment.since, server.log.base)
  end
  return server.log.base
end

--- Decides which followers get the offer of a snapshot in this round. A follower confirms no
--- entries while it takes one, so only one does so at a time, unless the leader is about to stop.
---@param deployment raft.Deployment
---@param replication raft.Replication
function rollout.make_offers(deployment, replication)
  local machine, log = deployment.server.machine, deployment.server.log
  local is_busy = false
  for _, peer in ipairs(replication.peers) do
    is_busy = is_busy or peer.snapshot ~= nil and not peer:is_silent()
  end
  for _, peer in ipairs(replication.peers) do
    local index = peer.lacks and not peer:is_silent() and index_for(deployment, peer)
    peer.offer = nil
    if index and index > peer.applied and (not is_busy or is_last(deployment)) then
      is_busy = true
      if index <= log.snapshot.index then
        peer.offer = index
      elseif not machine.reader then
        machine:want_snapshot()
        machine:advance()
      end
    end
  end
end

return rollout
