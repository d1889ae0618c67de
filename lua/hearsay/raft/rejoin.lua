-- A server with an empty disk. It may be new, or it may have forgotten votes and confirmed entries.
--
-- It follows a leader and serves clients at once. But it neither votes nor counts toward a majority
-- until it has asked all other servers for their terms and the ends of their logs:
--
-- - A candidate that got its vote still has that term. So it takes the highest term, and gives no
--   vote in it. A majority's answers would not do, since that candidate may be missing from them.
-- - Another server has each entry that it confirmed, and that was or can still be committed. So the
--   latest end of a log is its `promise`: it votes as if its own log reached there.
--
-- It asks twice. An entry may be committed, and lost by its leader, between the first answers.
--
-- If no server has had a term, the group is new. If a majority has forgotten, committed entries may
-- be gone, and the group waits for its operator.
--
-- Maelstrom never replaces a disk, and may cut the network before any node may send. So there an
-- empty disk is that of a new server, which asks nobody.

local messages = require "hearsay.raft.messages"
local node = require "hearsay"
local own = require "hearsay.own"

local QUIET = 2 -- seconds of waiting until the log names the missing servers

---@class raft.Rejoin
---@field server table see hearsay.raft
---@field is_asking boolean
---@field has_warned boolean of a majority that has forgotten
---@field obstacle? string what it waits for, as the log has said
---@field joined hearsay.condition
local Rejoin = {}
Rejoin.__index = Rejoin

local rejoin = {}

---@param a {term: integer, index: integer} the end of a log
---@param b {term: integer, index: integer}
---@return boolean
local function is_before(a, b)
  return a.term < b.term or a.term == b.term and a.index < b.index
end

--- Answers the questions of other servers. This one asks when it first hears of another, or when
--- it would stand for election.
---@param server table
---@return raft.Rejoin
function rejoin.start(server)
  local self = setmetatable({ server = server, is_asking = false, has_warned = false,
    joined = node.condition() }, Rejoin)
  messages.on("raft_survey", function()
    self:begin()
    local log = server.log
    local reply = { type = "raft_surveyed", term = server.term, is_whole = self:is_whole(),
      last = { term = log:term_at(log:last()), index = log:last() } }
    server:sync()
    return reply
  end)
  return self
end

--- Whether a log that ends so has all that this server may have confirmed on an earlier disk.
---@param term integer
---@param index integer
---@return boolean
function Rejoin:may_elect(term, index)
  local promise = self.server.log.promise
  return promise and not is_before({ term = term, index = index }, promise)
end

--- Whether the log here has that.
---@return boolean
function Rejoin:is_whole()
  local log = self.server.log
  return self:may_elect(log:term_at(log:last()), log:last())
end

-- Asks until each peer has answered.
---@param server table
---@return table<string, table> replies by id
local function ask_all(server)
  local replies, count, answered = {}, 0, node.condition()
  local function ask(id)
    local reply = node.rpc(id, { type = own.types.raft_survey }, server.timing:patience())
    if reply and not replies[id] then
      replies[id] = reply
      count = count + 1
      if count == #node.peers then
        answered:notify()
      end
    end
  end
  local began, named = node.now(), nil
  while count < #node.peers do
    local missing = {}
    for _, id in ipairs(node.peers) do
      if not replies[id] then
        table.insert(missing, id)
        node.spawn(ask, id)
      end
    end
    if node.now() - began >= QUIET and #missing ~= named then
      named = #missing
      server.rejoin.obstacle = "this disk is new, so this node cannot vote until it has heard from "
        .. table.concat(missing, ", ")
      node.log("raft: %s", server.rejoin.obstacle)
    end
    answered:wait(server.options.election / 5)
  end
  return replies
end

---@class raft.Survey
---@field term integer the highest
---@field last {term: integer, index: integer} the latest end of a log
---@field forgetful string[] the servers whose logs may lack what they confirmed
---@field best? string of the others, the one with the latest log

---@param server table
---@return raft.Survey
local function survey(server)
  local replies = ask_all(server)
  local found = { term = 0, last = { term = 0, index = 0 }, forgetful = { server.id } }
  for _, id in ipairs(node.peers) do
    local reply = replies[id]
    found.term = math.max(found.term, reply.term)
    if is_before(found.last, reply.last) then
      found.last = reply.last
    end
    if not reply.is_whole then
      table.insert(found.forgetful, id)
    elseif not found.best or is_before(replies[found.best].last, reply.last) then
      found.best = id
    end
  end
  return found
end

---@param self raft.Rejoin
local function join(self)
  if self.is_asking or self.server.log.promise then
    return
  end
  local _ <close> = setmetatable({}, { __close = function() self.is_asking = false end })
  self.is_asking = true
  local server, began = self.server, node.now()
  local found = survey(server)
  if found.term > 0 then
    found = survey(server)
  end
  while found.term > 0 and #found.forgetful >= server.quorum do
    if not self.has_warned and node.now() - began >= QUIET then
      self.has_warned = true
      node.log("hearsay: warning raft: %s have lost their data, and they are a majority. To go on "
        .. "without the changes that only they had, stop all nodes, and copy %s to all",
        table.concat(found.forgetful, ", "), "the raft.log of " .. (found.best or "one backup"))
    end
    self.obstacle = table.concat(found.forgetful, ", ") .. " have lost their data"
    node.sleep(server.options.election)
    found = survey(server)
  end
  if found.term > 0 then
    server:see_term(found.term)
    if server.term == found.term then
      server:set_term(found.term, server.id)
    end
    node.log("raft: joins the group in term %d, and votes again", server.term)
  end
  server.log:set_promise(found.last)
  self.obstacle = nil
  self.joined:notify()
  server:sync()
end

--- Begins to ask the others, if this server has to.
function Rejoin:begin()
  if not self.server.log.promise and not self.is_asking then
    node.spawn(join, self)
  end
end

--- Waits a little for the answers. In a new group they are about to come.
function Rejoin:wait()
  if not self.server.log.promise then
    self:begin()
    self.joined:wait(self.server.options.election / 5)
  end
end

--- Takes a leader's word on what this server has confirmed. If the log here ends before that, the
--- disk was put back to an older state, and counts as an empty one.
---@param leader string
---@param stored integer
function Rejoin:check(leader, stored)
  local log = self.server.log
  if stored > log:last() and self:is_whole() then
    node.log("raft: this node has confirmed entry %d to %s, but its log ends at %d. It has lost "
      .. "data, as with a restored backup, and rejoins", stored, leader, log:last())
    log:set_promise(false)
  end
  self:begin()
end

return rejoin
