-- Leadership transfer (dissertation, section 3.10). A leader hands over to a follower when it is
-- about to stop, when its state is outvoted (hearsay.raft.guards.verdict), when it waits for a
-- deployment (hearsay.raft.guards.deployment), or when it cannot write its log. A log that cannot
-- be written cannot be compacted either, so it would fill the leader's memory.
--
-- The leader holds back new requests, and waits until a follower has its whole log. Then it sends
-- raft_take_over, and the follower starts an election at once, without pre-votes. This is an
-- ordinary election, so a lost or late message can cost time, but cannot lose data. If no follower
-- takes over, the leader resumes its work.
--
-- When `hearsay live node` gets SIGTERM, it sends live_stop to the node. The node replies once
-- another server leads, it has taken a checkpoint (hearsay.raft.guards.checkpoints), and the script
-- has no task or timer left that could still write. See live.program for the host's side.

local background = require "hearsay.raft.protocol.background"
local cluster = require "hearsay.internal.cluster"
local dispatch = require "hearsay.dispatch"
local host = require "hearsay.host"
local json = require "hearsay.json"
local messages = require "hearsay.raft.protocol.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local POLL = 0.002 -- seconds between two checks while waiting
local RETRY = 4 -- election timeouts until a leader that is unfit to lead asks its followers again
-- These modules replicate data in the background. If the script uses one of them, a stopping node
-- may still have writes that it has not sent to any other node.
local SENDERS = { "hearsay.gossip", "hearsay.gossip.link", "hearsay.crdt.gossip", "hearsay.outbox" }

local handover = {}

-- Polls `find` until it returns a peer. Returns nil if this server stops leading, or `seconds` pass
-- first.
---@param replication raft.Replication
---@param seconds number
---@param find fun(): raft.Peer?
---@return raft.Peer?
local function await(replication, seconds, find)
  local deadline = node.now() + seconds
  while replication:is_current() and node.now() < deadline do
    local found = find()
    if found then
      return found
    end
    node.sleep(POLL)
  end
end

-- Returns a follower that could take over: it has not been asked yet, is responsive, suits the
-- guards, and has acknowledged at least this log index and this round of heartbeats.
---@param replication raft.Replication
---@param index integer
---@param round integer
---@return raft.Peer?
local function successor(replication, index, round)
  for _, peer in ipairs(replication.peers) do
    if not peer.was_tried and not peer:is_silent() and replication.guards:may_succeed(peer)
      and peer.match >= index and peer.acked_round >= round then
      return peer
    end
  end
end

-- Makes one attempt to hand over, and holds back new requests meanwhile. The attempt has three
-- steps, and waits up to half an election timeout for each: a follower catches up with the log,
-- that follower answers raft_take_over, and its election deposes this leader.
---@param replication raft.Replication
---@param likely raft.Peer the expected successor. If no follower catches up in time, this peer is
---  marked as tried, so that the caller does not retry it forever
local function try(replication, likely)
  local server, round = replication.server, replication.round + 1
  local seconds = server.timing.election_timeout / 2
  local _ <close> = setmetatable({}, { __close = function() replication:release() end })
  replication:hold()
  local peer = await(replication, seconds, function()
    return successor(replication, server.log:last(), round)
  end)
  if not peer then
    likely.was_tried = true
    return
  end
  peer.was_tried = true
  node.log("raft: hands over to %s", peer.id)
  local reply = node.rpc(peer.id, { type = own.types.raft_take_over, term = server.term }, seconds)
  if reply and reply.is_willing then
    await(replication, seconds, function() end)
  end
end

-- Whether this server has applied its log up to an index, or cannot expect to.
---@param server raft.Server
---@param guards raft.Guards
---@param index integer
---@return boolean
local function has_applied(server, guards, index)
  return not (server.leader and server.machine:is_usable()) or guards:is_waiting()
    or server.machine.applied >= math.min(index, server.log:last())
end

-- Whether a shutdown would neither cause an election nor cut off the script's work. A server that
-- cannot serve does not wait for a leader, since there may be none until it has another script.
---@param server raft.Server
---@param guards raft.Guards
---@param has_withdrawn boolean it has stepped down, since no successor could serve
---@return boolean
local function is_dispensable(server, guards, has_withdrawn)
  local needs_no_leader = has_withdrawn or guards:is_waiting() or not server.machine:may_lead()
  local is_relieved = not cluster.peers[1]
    or (needs_no_leader or server.leader ~= nil) and not server.replication
  return is_relieved and background.is_idle(server.replication ~= nil)
end

-- Drops the entries that this server has appended as the leader, and could not commit before it
-- lost its majority. The next script could not apply them. That is as safe as a crash before their
-- sync, provided that it has followed no later leader: then nobody else has counted its copy.
---@param server raft.Server
local function drop_own_tail(server)
  local log, last, term = server.log, server.log:last(), server.election.led_term
  if server.replication or term <= (server.follower.term or 0) then
    return
  end
  while last > server.commit and log:term_at(last) == term do
    last = last - 1
  end
  if last < log:last() then
    pcall(log.record, log, "entries", last + 1, json.array())
    server.status:try_sync()
  end
end

-- Prepares for a shutdown, and tries to hand over if this server leads. A durable server then takes
-- one checkpoint whatever that costs. The host may end the node at any time, so further checkpoints
-- follow as far as their budget allows. Returns once this server is dispensable.
--
-- A dispensable server "seals" its log: it takes no more entries. So its last checkpoint has every
-- entry that it has acked, and if all servers stop, a majority has saved each acknowledged change.
---@param server raft.Server
---@param guards raft.Guards
local function leave(server, guards)
  local log = server.log
  local last, has_saved, has_withdrawn = log:last(), not log.journal, false
  while true do
    if server.replication and guards:should_withdraw() and background.is_idle(true) then
      server:follow(nil)
      has_withdrawn = true
    end
    local may_end = is_dispensable(server, guards, has_withdrawn)
    server.is_sealed = may_end and log.journal ~= nil
    if server.is_sealed and log:last() > last then
      last, has_saved = log:last(), false
    elseif may_end and has_saved then
      break
    end
    local replication = server.replication
    local likely = replication and successor(replication, server.commit, 1)
    if replication and likely and not replication.held then
      try(replication, likely)
    else
      node.sleep(POLL)
      drop_own_tail(server)
      local is_due = not has_saved and has_applied(server, guards, last)
        and not server.machine.reader
      guards:try_checkpoint(is_due)
      has_saved = has_saved or is_due
    end
  end
  if log.stamps then
    log.stamps:hurry()
    server.status:try_sync()
  end
end

-- Whether the followers could elect a leader without this server's vote. This server cannot vote
-- while its disk is failing, because it cannot store the vote.
---@param replication raft.Replication
---@return boolean
local function can_be_replaced(replication)
  local count = 0
  for _, peer in ipairs(replication.peers) do
    if not (peer:is_silent() or peer.is_joining) then
      count = count + 1
    end
  end
  return count >= replication.server.quorum
end

-- Whether this leader is unfit to lead, and the group could elect another.
---@param replication raft.Replication
---@return boolean
local function should_give_up(replication)
  if replication.server.log.failure then
    return can_be_replaced(replication)
  end
  return replication.guards:is_outvoted() or replication.guards:has_better_leader()
end

-- Keeps trying to transfer the leadership while this leader should give it up. After asking each
-- eligible follower once, it waits RETRY election timeouts before it asks them again. While no
-- client is served, it waits for only one.
---@param replication raft.Replication
local function give_up_lead(replication)
  host.will_retry()
  local server = replication.server
  if replication.is_giving_up then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() replication.is_giving_up = false end })
  replication.is_giving_up = true
  server.status:check_service()
  while replication:is_current() and should_give_up(replication) do
    local likely = successor(replication, server.commit, 1)
    if not likely then
      node.sleep((replication.guards:is_waiting() and 1 or RETRY) * server.timing.election_timeout)
      for _, peer in ipairs(replication.peers) do
        peer.was_tried = false
      end
    elseif replication.held then
      node.sleep(POLL) -- a handover for live_stop is under way
    else
      try(replication, likely)
    end
  end
end

--- Starts a handover in the background if this leader is unfit to lead, unless one was started
--- already or the followers could not elect a leader. Call this after each round.
---@param replication raft.Replication
function handover.give_up(replication)
  if not replication.is_giving_up and should_give_up(replication) then
    node.spawn(give_up_lead, replication)
  end
end

-- Whether the script has loaded one of the modules in SENDERS.
---@return boolean
local function has_other_senders()
  for _, name in ipairs(SENDERS) do
    if package.loaded[name] then
      return true
    end
  end
  return false
end

--- Registers the handlers for raft_take_over from the leader and for live_stop from the host. It
--- skips the live_stop handler if the server has neither peers nor a disk, or if live_stop already
--- has a handler.
---@param server raft.Server
---@param guards raft.Guards
function handover.start(server, guards)
  messages.on("raft_take_over", function(id, body)
    local is_from_leader = body.term == server.term and id == server.leader
    local is_healthy = server.machine:is_usable() and not server.log.failure
      and not guards:is_outvoted()
    local is_willing = is_from_leader and is_healthy and not guards:is_stopping()
      and server.election:may_stand()
    if is_willing then
      server.election:take_over()
    end
    return { type = "raft_taking_over", is_willing = is_willing }
  end)
  if not (cluster.peers[1] or server.log.journal) or dispatch.handlers.live_stop then
    return
  end
  function dispatch.handlers.live_stop(msg) -- the host lets no client send this type
    guards:note_stop()
    -- Wait in a timer and not in the handler, because a waiting handler would delay the exit of the
    -- process.
    node.after(0, function()
      host.will_retry()
      leave(server, guards)
      node.reply(msg, { type = "live_stop_ok", needs_drain = has_other_senders() })
    end)
  end
  host.declare("takes live_stop")
end

return handover
