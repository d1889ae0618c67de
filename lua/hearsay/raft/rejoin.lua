-- A server with an empty disk. It may be new, or it may have forgotten its votes and acked entries.
--
-- It follows a leader and serves clients at once. But it neither votes nor counts toward a majority
-- until it has asked all other servers for their terms and the ends of their logs:
--
-- - A candidate that got its vote still has that term. So it takes the highest term, and gives no
--   vote in it. A majority's answers would not do, since that candidate may be missing from them.
-- - If an entry that it acked was or can still be committed, another server has that entry. So it
--   stores the latest end of any log as its vote barrier, and votes as if its log reached there.
--
-- It asks twice. An entry may be committed, and lost by its leader, between the first answers.
--
-- If no server has had a term, the group is new. If a majority has forgotten, committed entries may
-- be gone, and the group waits for its operator.
--
-- Maelstrom never replaces a disk, and may cut the network before any node may send. So there an
-- empty disk is that of a new server, which asks nobody.

local background = require "hearsay.raft.background"
local dispatch = require "hearsay.dispatch"
local errors = require "hearsay.errors"
local messages = require "hearsay.raft.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local QUIET = 2 -- seconds of waiting until the log names the missing servers

---@class raft.Position
---@field term integer The term of the last entry of a log.
---@field index integer The index of that entry.

---@class raft.Rejoin
---@field server raft.Server
---@field is_asking boolean A survey is under way.
---@field has_warned boolean The node's log has said that a majority has lost its data.
---@field is_unannounced? boolean It has joined. The node's log says so once it also has the data.
---@field waits_for? string Why this server cannot join yet, for the node's status.
---@field joined hearsay.condition It is notified when this server has joined.
local Rejoin = {}
Rejoin.__index = Rejoin

local rejoin = {}

---@param a raft.Position
---@param b raft.Position
---@return boolean
local function is_before(a, b)
  return a.term < b.term or a.term == b.term and a.index < b.index
end

--- Answers the surveys of other servers. This server begins its own survey at the first message
--- from another server, or at its first election timeout.
---@param server raft.Server
---@return raft.Rejoin
function rejoin.start(server)
  local self = setmetatable({ server = server, is_asking = false, has_warned = false,
    joined = node.condition() }, Rejoin)
  messages.on("raft_survey", function()
    self:begin()
    local log = server.log
    local reply = { type = "raft_surveyed", term = server.term, is_whole = self:has_recovered(),
      last = { term = log:term_at(log:last()), index = log:last() },
      script_version = server.options.version }
    if not server.status:try_sync() then
      return nil, errors.new("crash", tostring(log.failure))
    end
    return reply
  end)
  return self
end

--- Whether a log with this last entry reaches the vote barrier. False while this server joins.
---@param term integer
---@param index integer
---@return boolean
function Rejoin:may_elect(term, index)
  local barrier = self.server.log.vote_barrier
  return barrier and not is_before({ term = term, index = index }, barrier)
end

--- Whether this server's own log reaches the vote barrier.
---@return boolean
function Rejoin:has_recovered()
  local log = self.server.log
  return self:may_elect(log:term_at(log:last()), log:last())
end

-- Asks until each peer has answered.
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
      if count == #node.peers then
        answered:notify()
      end
    end
  end
  local began, named, reported = node.now(), nil, nil
  while count < #node.peers do
    local missing = {}
    for _, id in ipairs(node.peers) do
      if not replies[id] then
        table.insert(missing, id)
        node.spawn(ask, id)
      end
    end
    if #missing ~= reported then
      reported = #missing
      dispatch.report_serving("raft survey", "needs " .. table.concat(missing, " "))
    end
    if node.now() - began >= QUIET and #missing ~= named then
      named = #missing
      server.rejoin.waits_for = "this disk is new, so this node cannot vote until it has heard "
        .. "from " .. table.concat(missing, ", ")
      node.log("raft: %s", server.rejoin.waits_for)
    end
    answered:wait(server.options.election / 5)
  end
  dispatch.report_serving("raft survey", "true")
  return replies
end

---@class raft.Survey
---@field term integer The highest term of any server.
---@field last raft.Position The latest end of any log.
---@field incomplete string[] The logs of these servers may lack entries that they have acked.
---@field best? string Of the other servers, this one has the latest log.

---@param server raft.Server
---@return raft.Survey
local function survey(server)
  local replies, versions = ask_all(server), server.machine.versions
  local found = { term = 0, last = { term = 0, index = 0 }, incomplete = { server.id } }
  for _, id in ipairs(node.peers) do
    local reply = replies[id]
    versions.first = math.min(versions.first, reply.script_version or 0)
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

---@param self raft.Rejoin
local function join(self)
  if self.is_asking or self.server.log.vote_barrier then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() self.is_asking = false end })
  self.is_asking = true
  local server, began = self.server, node.now()
  local found = survey(server)
  if found.term > 0 then
    found = survey(server)
  end
  while found.term > 0 and #found.incomplete >= server.quorum do
    if not self.has_warned and node.now() - began >= QUIET then
      self.has_warned = true
      node.log("hearsay: warning raft: %s have lost their data, and they are a majority. To go on "
        .. "without the changes that only they had, stop all nodes, keep a copy of each raft.log, "
        .. "and copy %s to all",
        table.concat(found.incomplete, ", "), "the raft.log of " .. (found.best or "one backup"))
    end
    self.waits_for = table.concat(found.incomplete, ", ") .. " have lost their data"
    node.sleep(server.options.election)
    found = survey(server)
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

--- Begins the survey, if this server is joining.
function Rejoin:begin()
  if not self.server.log.vote_barrier and not self.is_asking then
    node.spawn(join, self)
  end
end

--- Waits briefly for the end of the survey, which takes only one round trip in a new group.
function Rejoin:wait()
  if not self.server.log.vote_barrier then
    self:begin()
    self.joined:wait(self.server.options.election / 5)
  end
end

--- Compares the log with the last index that the leader says this server has acked. If the log
--- ends earlier, the disk was restored from a backup, and counts as an empty one.
---@param leader string
---@param stored integer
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
