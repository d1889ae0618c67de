-- A leader hands over to a follower (dissertation, section 3.10) if it is about to stop, or cannot
-- write its log. Such a log could never be compacted, so it would fill the leader's memory.
--
-- It holds new requests back, and waits until a follower has its whole log. That follower then
-- begins an election at once, without pre-votes. The election is an ordinary one, so a lost or late
-- message can cost time, but no data. If no follower takes over, the leader goes on.
--
-- `hearsay live node` sends live_stop when it gets SIGTERM. The reply says that the group no longer
-- needs this node, and that the script has no task or timer that could still write: see
-- live.program.

local background = require "hearsay.raft.background"
local dispatch = require "hearsay.dispatch"
local messages = require "hearsay.raft.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local POLL = 0.002 -- seconds
local RETRY = 4 -- election timeouts until a leader with a failing disk asks its followers again
-- These modules may hold writes that no other node has yet.
local SENDERS = { "hearsay.gossip", "hearsay.gossip.link", "hearsay.crdt.gossip", "hearsay.outbox" }

local handover = {}

-- Waits until a function returns something, or this leadership ends, or some seconds have passed.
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

-- A follower that has acked an index and a round, and has not had its turn.
---@param replication raft.Replication
---@param index integer
---@param round integer
---@return raft.Peer?
local function successor(replication, index, round)
  for _, peer in ipairs(replication.peers) do
    if peer.knows_handover and not peer.has_had_turn and not peer:is_silent()
      and peer.match >= index and peer.acked_round >= round then
      return peer
    end
  end
end

---@param replication raft.Replication
---@param likely raft.Peer it loses its turn if no follower catches up
local function try(replication, likely)
  local server, round = replication.server, replication.round + 1
  local seconds = server.timing.election_timeout / 2
  local _ <close> = setmetatable({}, { __close = function() replication:release() end })
  replication:hold()
  local peer = await(replication, seconds, function()
    return successor(replication, server.log:last(), round)
  end)
  if not peer then
    likely.has_had_turn = true
    return
  end
  peer.has_had_turn = true
  node.log("raft: hands over to %s", peer.id)
  local reply = node.rpc(peer.id, { type = own.types.raft_take_over, term = server.term }, seconds)
  if reply and reply.is_willing then
    await(replication, seconds, function() end)
  end
end

-- Returns once another server leads, and the script has no work left.
---@param server raft.Server
local function leave(server)
  while server.replication or not server.leader or not background.is_idle() do
    local replication = server.replication
    local likely = replication and successor(replication, server.commit, 1)
    if replication and likely and not replication.held then
      try(replication, likely)
    else
      node.sleep(POLL)
    end
  end
end

-- Whether the followers could elect a leader without this server, which cannot store its vote.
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

-- Asks each follower once, and then serves for a while before it may begin again.
---@param replication raft.Replication
local function give_up_lead(replication)
  dispatch.will_retry()
  local server = replication.server
  if replication.is_giving_up then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() replication.is_giving_up = false end })
  replication.is_giving_up = true
  server.status:check_service()
  while replication:is_current() and server.log.failure and can_be_replaced(replication) do
    local likely = successor(replication, server.commit, 1)
    if not likely then
      node.sleep(RETRY * server.timing.election_timeout)
      for _, peer in ipairs(replication.peers) do
        peer.has_had_turn = false
      end
    elseif replication.held then
      node.sleep(POLL) -- a handover for live_stop is under way
    else
      try(replication, likely)
    end
  end
end

--- Call this after each round whose sync has failed.
---@param replication raft.Replication
function handover.after_disk_failure(replication)
  if not replication.is_giving_up and can_be_replaced(replication) then
    node.spawn(give_up_lead, replication)
  end
end

---@return boolean
local function has_other_senders()
  for _, name in ipairs(SENDERS) do
    if package.loaded[name] then
      return true
    end
  end
  return false
end

--- Answers the host, and a leader that hands over.
---@param server raft.Server
function handover.start(server)
  local is_stopping = false
  messages.on("raft_take_over", function(id, body)
    local is_willing = body.term == server.term and id == server.leader and not is_stopping
      and server.election:may_stand() and server.machine:is_usable() and not server.log.failure
    if is_willing then
      server.election:take_over()
    end
    return { type = "raft_taking_over", is_willing = is_willing }
  end)
  if not node.peers[1] or dispatch.handlers.live_stop then
    return
  end
  function dispatch.handlers.live_stop(msg) -- the host lets no client send this type
    is_stopping = true
    node.after(0, function() -- a handler that waits would delay the end of the process
      dispatch.will_retry()
      leave(server)
      node.reply(msg, { type = "live_stop_ok", needs_drain = has_other_senders() })
    end)
  end
  dispatch.report_serving("raft handover", "takes live_stop")
end

return handover
