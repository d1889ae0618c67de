-- Recovery of a server that starts without its log: with an empty disk, with no disk, or with a
-- copy of a log (hearsay.raft.protocol.stamps).
--
-- The problem. The Raft paper assumes that a server never loses its term, its vote or its log. We
-- depart from the paper so that an operator can replace a disk and restart the node under the same
-- id. A server with an empty disk cannot tell whether it is new, or has forgotten its votes and the
-- entries that it acknowledged. If it voted at once, it could break two rules that must always
-- hold:
--
-- 1. A server votes for at most one candidate in each term.
-- 2. A new leader has every committed entry.
--
-- So the server is "joining" at first. It follows a leader and serves clients, but it neither votes
-- nor stands for election. Its acks carry `is_joining`, and the leader does not count them toward a
-- majority.
--
-- The messages. In a survey, the joining server sends raft_survey to every other server, and
-- retries until all have answered. Each reply, raft_surveyed, has the sender's term, the position
-- of its last entry, and `is_whole`, which is false if the sender has lost its log too. It also
-- names the sender's service. A server neither joins the group of another service, nor serves.
--
-- - For rule 1: a candidate that got the forgotten vote still has that term, or a later one. So the
--   server adopts the highest term in the replies, and records a vote for itself, which keeps it
--   from granting a vote in that term. Replies from a majority would not be enough, because the
--   candidate might not be among them.
-- - For rule 2: if an entry that the server acknowledged is committed, or can still be committed,
--   then another server has that entry. So the server stores the latest position in the replies as
--   its "vote barrier". It votes only for candidates whose logs reach the barrier, as if its own
--   log reached that far.
--
-- The server runs the survey twice and uses the second result. The replies are written at different
-- times, so the first survey can miss an entry that is committed, and then lost by its leader,
-- between two replies.
--
-- Once the barrier is stored, the server has joined: it votes, and its acks count. Ordinary
-- replication brings it the entries or a snapshot. When its own log reaches the barrier, it has
-- recovered, and may stand for election.
--
-- Special cases:
--
-- - If every reply has term 0, the group is new, and the server joins after one survey. So a new
--   group elects its first leader only once all its servers run.
-- - If a majority of the servers have not recovered, committed entries may be lost. The server then
--   logs a warning for the operator, and repeats the survey instead of joining.
-- - A copy does not count as a lost log there, since an operator has chosen to go on with it. So a
--   restored group resumes once all its servers run, with the most up-to-date of its logs.
-- - If a whole disk was restored, only the leader can notice the loss: see Rejoin:check.
-- - Maelstrom may partition the network before any node can send. But its first init messages prove
--   that the group is new (hearsay.internal.cluster), so a server then skips the survey.

local background = require "hearsay.raft.protocol.background"
local cluster = require "hearsay.internal.cluster"
local host = require "hearsay.host"
local errors = require "hearsay.errors"
local messages = require "hearsay.raft.protocol.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local QUIET = 2 -- seconds before the node logs why it cannot join yet

---@class raft.Position
---@field term integer The term of the last entry of a log.
---@field index integer The index of that entry.

---@class raft.Rejoin
---@field server raft.Server
---@field guards raft.Guards
---@field is_asking boolean The server is asking its peers for their terms and last entries (a
---  "survey").
---@field has_warned boolean The warning that a majority has lost its data has been logged.
---@field is_unannounced? boolean The server has joined, but has not logged that yet. It does so
---  once it also has the group's data.
---@field waits_for? string Why this server cannot join yet, for the node's status.
---@field joined hearsay.condition Notified when this server has joined.
local Rejoin = {}
Rejoin.__index = Rejoin

local rejoin = {}

-- Whether a log that ends at `a` is less up to date than a log that ends at `b` (section 5.4.1).
---@param a raft.Position
---@param b raft.Position
---@return boolean
local function is_before(a, b)
  return a.term < b.term or a.term == b.term and a.index < b.index
end

-- Whether this server's log may take part in the group's recovery.
---@param self raft.Rejoin
---@return boolean
local function is_whole(self)
  return self.server.log.is_copy or self:has_recovered()
end

-- Says why this server has to join.
---@param log raft.Log
---@return string
local function describe_cause(log)
  if log.is_copy then
    return "this log is a copy"
  end
  return log.journal and "this disk is new" or "the log is only in memory"
end

--- Registers the handler for raft_survey, with which a server that has an empty disk asks for our
--- term and last entry. If this server's own disk is empty, it starts to ask its peers when it
--- first gets raft_survey, a vote request or an append, or at its first election timeout.
---@param server raft.Server
---@param guards raft.Guards
---@return raft.Rejoin
function rejoin.start(server, guards)
  local self = setmetatable({ server = server, guards = guards, is_asking = false,
    has_warned = false, joined = node.condition() }, Rejoin)
  messages.on("raft_survey", function()
    self:begin()
    local log = server.log
    local reply = { type = "raft_surveyed", term = server.term, is_whole = is_whole(self),
      last = { term = log:term_at(log:last()), index = log:last() },
      script_version = server.options.version, service = server.options.name,
      ability = guards:ability() }
    if not server.status:try_sync() then
      return nil, errors.new("crash", tostring(log.failure))
    end
    return reply
  end)
  return self
end

--- Whether this server may vote for a candidate whose log ends at this term and index. The log must
--- reach the vote barrier: the latest log position that any peer reported when this server joined
--- with an empty disk. Always false until the server has joined.
---@param term integer
---@param index integer
---@return boolean
function Rejoin:may_elect(term, index)
  local barrier = self.server.log.vote_barrier
  return barrier and not is_before({ term = term, index = index }, barrier)
end

--- Whether this server has recovered from an empty disk, or never lost data. Its log must be at
--- least as up to date as the logs that its peers reported when it joined (the vote barrier).
---@return boolean
function Rejoin:has_recovered()
  local log = self.server.log
  return self:may_elect(log:term_at(log:last()), log:last())
end

-- Sends raft_survey to every peer, and retries until all have answered. Meanwhile it reports the
-- missing peers to the host, and after QUIET seconds also in the node's log.
---@param server raft.Server
---@return table<string, table> replies by id
local function ask_all(server)
  local replies, count, answered = {}, 0, node.condition()
  local function ask(id)
    local reply = background.rpc(id, { type = own.types.raft_survey },
      server.timing:rpc_timeout())
    if reply and not replies[id] then
      replies[id] = reply
      count = count + 1
      if count == #cluster.peers then
        answered:notify()
      end
    end
  end
  local began, named, reported = node.now(), nil, nil
  while count < #cluster.peers do
    local missing = {}
    for _, id in ipairs(cluster.peers) do
      if not replies[id] then
        table.insert(missing, id)
        node.spawn(ask, id)
      end
    end
    if #missing ~= reported then
      reported = #missing
      host.declare("wait", { part = "raft", ids = missing })
    end
    if node.now() - began >= QUIET and #missing ~= named then
      named = #missing
      server.rejoin.waits_for = ("%s, so this node cannot vote until it has heard from %s")
        :format(describe_cause(server.log), table.concat(missing, ", "))
      node.log("raft: %s", server.rejoin.waits_for)
    end
    answered:wait(server.options.election / 5)
  end
  host.declare("wait", { part = "raft" })
  return replies
end

---@class raft.Survey
---@field term integer The highest term in the replies.
---@field last raft.Position The last entry of the most up-to-date log in the replies.
---@field incomplete string[] The servers whose logs may lack entries that they have acknowledged.
---  This server is among them, unless its log is a copy.
---@field best? string The peer with the most up-to-date log, among those that are not incomplete.

-- Asks every peer for its term and last entry, and summarizes the replies.
---@param self raft.Rejoin
---@return raft.Survey
local function survey(self)
  local replies = ask_all(self.server)
  local found = { term = 0, last = { term = 0, index = 0 }, incomplete = {} }
  if not is_whole(self) then
    table.insert(found.incomplete, self.server.id)
  end
  self.guards:check_services(replies)
  for _, id in ipairs(cluster.peers) do
    local reply = replies[id]
    self.guards:note_peer(reply)
    found.term = math.max(found.term, reply.term)
    if is_before(found.last, reply.last) then
      found.last = reply.last
    end
    if not reply.is_whole then
      table.insert(found.incomplete, id)
    elseif not found.best or is_before(replies[found.best].last, reply.last) then
      found.best = id
    end
  end
  return found
end

---@param server raft.Server
---@param found raft.Survey
local function warn_of_loss(server, found)
  local remedy = "To begin again with an empty state, stop all nodes, and then start them"
  if server.log.journal then
    remedy = "To go on without the changes that only they had, stop all nodes, keep a copy of each "
      .. ("raft.log, and copy the raft.log of %s to all"):format(found.best or "one backup")
  end
  node.log("hearsay: warning raft: %s have lost their data, and they are a majority. %s",
    table.concat(found.incomplete, ", "), remedy)
end

-- Asks the peers for their terms and last entries until this server can safely vote again. Then it
-- stores the highest term, and the latest log position as the vote barrier, which a candidate's log
-- must reach to get this server's vote. Does nothing if another task is already asking, or the
-- server has already joined.
---@param self raft.Rejoin
local function join(self)
  if self.is_asking or self.server.log.vote_barrier then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() self.is_asking = false end })
  self.is_asking = true
  local server, began = self.server, node.now()
  local found = survey(self)
  while self.guards:is_stranger() do
    server.status:check_service()
    node.sleep(server.options.election)
    found = survey(self)
  end
  if found.term > 0 then
    found = survey(self)
  end
  while found.term > 0 and #found.incomplete >= server.quorum do
    if not self.has_warned and node.now() - began >= QUIET then
      self.has_warned = true
      warn_of_loss(server, found)
    end
    self.waits_for = table.concat(found.incomplete, ", ") .. " have lost their data"
    node.sleep(server.options.election)
    found = survey(self)
  end
  if found.term > 0 then
    server:see_term(found.term)
    if server.term == found.term then
      server:set_term(found.term, server.id)
    end
    self.is_unannounced = true
  end
  server.log:set_vote_barrier(found.last)
  self.waits_for = nil
  self.joined:notify()
  server.status:try_sync()
end

--- If this server cannot vote yet because its disk is new, starts a task that asks the peers for
--- their terms and last entries.
function Rejoin:begin()
  if not self.server.log.vote_barrier and not self.is_asking then
    node.spawn(join, self)
  end
end

--- If this server cannot vote yet because its disk is new, starts to ask the peers for their terms
--- and last entries, and waits briefly for the result. In a new group, this takes only one round
--- trip.
function Rejoin:wait()
  if not self.server.log.vote_barrier then
    self:begin()
    self.joined:wait(self.server.options.election / 5)
  end
end

--- Detects a disk that was restored from a backup. The follower calls this for the leader's
--- appends. If the log of a recovered server ends before an entry that the server has acknowledged,
--- it has lost data. It then stops voting and rejoins the group, as it would with an empty disk.
--- For any server that has yet to join, this call also starts the survey of its peers.
---@param leader string
---@param stored integer the last index that this server has acknowledged, according to the leader
function Rejoin:check(leader, stored)
  local log = self.server.log
  if stored > log:last() and self:has_recovered() then
    node.log("raft: this node has confirmed entry %d to %s, but its log ends at %d. It has lost "
      .. "data, as with a restored backup, and rejoins", stored, leader, log:last())
    log:set_vote_barrier(false)
  end
  self:begin()
end

return rejoin
