-- Tells the operator how a server is doing: changes in the node's log, and figures as measures.

local node = require "hearsay"

local SEEKS, FOLLOWS, LEADS = 0, 1, 2 -- the roles, as a measure
local PERIOD = 1 -- seconds between two looks
local LEADERLESS = 4 -- election time-outs, after which a server says that it does not serve
local SUMMARY = 10 -- seconds between two lines on failed requests
local LARGE_PART = 16 << 20 -- bytes; encoding that many takes about a heartbeat

---@class raft.Status
---@field server table see hearsay.raft
---@field commit integer the group's, at the last look. A server without that entry lags
---@field conditions table<string, string> by server: what the log has said last
---@field refused integer requests since the last line about them
---@field expired integer
---@field summed_at number
---@field election number the time-out that the log has named last
---@field is_too_slow boolean whether rounds take longer than the time-outs can follow
---@field has_large_part boolean
---@field led_at number when it last knew a leader
local Status = {}
Status.__index = Status

local status = {}

---@param server table
---@return raft.Status
function status.start(server)
  local self = setmetatable({ server = server, commit = 0, conditions = {}, refused = 0,
    expired = 0, summed_at = -math.huge, election = server.options.election, is_too_slow = false,
    has_large_part = false, led_at = node.now() }, Status)
  node.every(PERIOD, function() self:look() end)
  return self
end

function Status:note_leader()
  local server = self.server
  if server.leader == server.id then
    node.log("raft: leads in term %d", server.term)
  else
    node.log("raft: follows %s in term %d", server.leader, server.term)
  end
  self:look_at_service()
end

function Status:note_refusal()
  self.refused = self.refused + 1
end

function Status:note_expiry()
  self.expired = self.expired + 1
end

--- Notes the size of a part of the state, which was encoded at once.
---@param bytes integer
function Status:note_part(bytes)
  if bytes > LARGE_PART and not self.has_large_part then
    self.has_large_part = true
    node.log("raft: the node stops while it saves %d MB at once, which can cause an election. Give "
      .. "raft.start a `state` that has small parts, or raise `election`", bytes // 1000000)
  end
end

-- Logs a server's condition if it has changed.
---@param self raft.Status
---@param id string
---@param condition string
---@param lag integer entries
local function report(self, id, condition, lag)
  if condition ~= (self.conditions[id] or "has caught up") then
    self.conditions[id] = condition
    node.log("raft: %s %s%s", id == self.server.id and "this node" or id, condition,
      lag > 0 and (", %d entries behind"):format(lag) or "")
  end
end

---@param self raft.Status
---@param peer raft.Peer
local function look_at_peer(self, peer)
  local lag = math.max(0, self.server.commit - peer.stored)
  node.measure("raft lag of " .. peer.id, lag)
  if peer.is_stopped then
    report(self, peer.id, "has stopped, since states differ", lag)
  elseif peer:is_silent() then
    report(self, peer.id, "does not answer", lag)
  elseif peer.snapshot then
    report(self, peer.id, "lags, and gets a snapshot", lag)
  elseif peer.stored < self.commit then
    report(self, peer.id, "lags", lag)
  elseif peer.is_joining then
    report(self, peer.id, "has a new disk, and does not count yet", 0)
  else
    report(self, peer.id, "has caught up", 0)
  end
end

---@param self raft.Status
local function look_at_timing(self)
  local now = self.server.timing
  if now.election > 2 * self.election or now.election < self.election / 2
    or (now.election > 1.25 * self.election and self.election == self.server.options.election) then
    self.election = now.election
    node.log("raft: a sync or a round trip takes %.2g s, so `election` is %.2g s and `deadline` "
      .. "%.2g s", now.round, now.election, now.deadline)
  end
  local is_too_slow = 2 * now.round > math.min(now.election, now.deadline)
  if is_too_slow and not self.is_too_slow then
    node.log("raft: a sync or a round trip takes %.2g s: raise `election` and `deadline` to %.0f s",
      now.round, 4 * now.round)
  end
  self.is_too_slow = is_too_slow
end

---@param self raft.Status
local function sum_up(self)
  if self.refused + self.expired == 0 or node.now() - self.summed_at < SUMMARY then
    return
  end
  if self.refused > 0 then
    node.log("raft: refused %d requests, which could not have finished within `deadline` or "
      .. "exceeded `backlog`", self.refused)
  end
  if self.expired > 0 then
    node.log("raft: gave up %d requests after the `deadline` of %.2g s", self.expired,
      self.server.timing.deadline)
  end
  self.refused, self.expired, self.summed_at = 0, 0, node.now()
end

--- Tells the host whether this server can serve its clients.
function Status:look_at_service()
  local server = self.server
  local trouble, failure = server.machine:trouble(), server.log.failure
  if server.leader or not node.all_started() then
    self.led_at = node.now()
  end
  local why = trouble and "this node " .. trouble
    or failure and "this node cannot write its log: " .. tostring(failure)
  if not why and node.now() - self.led_at > LEADERLESS * server.timing.election then
    why = "there is no leader; " .. (server.rejoin.obstacle or "no majority answers")
  end
  node.set_serving(not why, why and "raft: " .. why or nil, "raft")
end

function Status:look()
  local server = self.server
  self:look_at_service()
  local commit, applied = math.max(server.commit, server.follower.committed), server.machine.applied
  node.measure("raft role", server.replication and LEADS or server.leader and FOLLOWS or SEEKS)
  node.measure("raft term", server.term)
  node.measure("raft commit", server.commit)
  if applied < self.commit then
    report(self, server.id, "lags", commit - applied)
  else
    report(self, server.id, "has caught up", 0)
  end
  for _, peer in ipairs(server.replication and server.replication.peers or {}) do
    look_at_peer(self, peer)
  end
  look_at_timing(self)
  sum_up(self)
  self.commit = commit
end

return status
