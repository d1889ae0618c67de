--- Elections (section 5.2), with pre-votes (dissertation, section 9.6).
--
-- A server that hears no leader for a random time first asks the others whether they would vote for
-- it. Only if a majority would does it begin a new term, and ask for their votes. Otherwise a
-- server that was cut off would return with a newer term, and depose a leader that works.
-- @module hearsay.raft.protocol.election

local background = require "hearsay.raft.protocol.background"
local cluster = require "hearsay.internal.cluster"
local host = require "hearsay.host"
local errors = require "hearsay.errors"
local messages = require "hearsay.raft.protocol.messages"
local node = require "hearsay"
local own = require "hearsay.internal.own"

local START_POLL = 0.02 -- seconds between two looks whether all nodes of a new group have started

---@class raft.Election
local Election = {}
Election.__index = Election

local election = {}

--- Starts the election timer, and answers candidates.
-- @tparam table server see hearsay.raft.server
-- @tparam table guards see hearsay.raft.guards
function election.start(server, guards)
  local self = setmetatable({
    server = server,
    guards = guards,
    heard_at = -math.huge, -- when a leader was heard
    handed_term = false, -- the term that it has last begun for a handover
    led_term = 0, -- the last term in which it has led, since its start
    deadline = 0, -- when this server stands for election
  }, Election)
  messages.on("raft_vote", function(id, body) return self:on_vote(id, body) end)
  self:postpone(1, 1.5)
  if server.term == 0 and server.ids[1] == server.id then
    self.deadline = node.now() -- the group has never had a leader
  end
  node.spawn(self.keep_running, self)
  return self
end

-- Plans the next candidacy: after a random part of the election time-out.
function Election:postpone(least, most)
  local part = least + node.random() * (most - least)
  self.deadline = node.now() + part * self.server.timing.election_timeout
end

--- Restarts the election timer, because a leader is active.
function Election:reset_timer()
  self.heard_at = node.now()
  self:postpone(1, 1.5)
end

function Election:run()
  while self.server.term == 0 and cluster.peers[1] and not node.all_started() do
    node.sleep(START_POLL)
  end
  while true do
    while node.now() < self.deadline do
      node.sleep(math.max(self.deadline - node.now(), 0.001))
    end
    self:postpone(0.2, 0.5) -- until the next try, which does not wait for the votes of this one
    self.server:follow(nil)
    node.spawn(self.stand, self)
  end
end

-- The timer must outlast a lack of tasks or of memory.
function Election:keep_running()
  while true do
    local _, why = pcall(self.run, self)
    pcall(node.log, "raft: cannot stand for election: %s", why)
    node.sleep(START_POLL)
  end
end

--- Whether this server could lead.
function Election:may_stand()
  return self.server.rejoin:has_recovered() and self.server.machine:may_lead()
end

function Election:stand()
  host.will_retry()
  local server = self.server
  server.rejoin:wait()
  local term = server.term + 1
  if self:may_stand() and self.guards:can_be_applied() and self:wins(term, true) then
    self:begin_term(term)
  end
end

--- Stands without pre-votes, since the leader asks for that.
function Election:take_over()
  self.handed_term = self.server.term + 1
  node.spawn(self.begin_term, self, self.handed_term)
end

-- Becomes a candidate, unless that term has begun meanwhile.
function Election:begin_term(term)
  host.will_retry()
  local server = self.server
  if server.term ~= term - 1 or not self:may_stand() then
    return
  end
  local rounds = 3 + 4 * node.random() -- for the votes; random, or rivals would stay in step
  self.deadline = math.max(self.deadline, node.now() + rounds * server.timing.rtt)
  server:follow(nil)
  server:set_term(term, server.id)
  if server.status:try_sync() and self:wins(term, false) and server.term == term then
    self.led_term = term
    server:lead()
  end
end

-- Asks all others for their votes. Returns whether a majority grants them, and no other server
-- leads.
function Election:wins(term, is_trial)
  local server, answered = self.server, node.condition()
  local votes, missing, began = 1, #cluster.peers, node.now()
  for _, id in ipairs(cluster.peers) do
    node.spawn(function()
      host.will_retry()
      local log, last = server.log, server.log:last()
      local last_term = log:term_at(last)
      local reply = background.rpc(id, { type = own.types.raft_vote, term = term,
        is_trial = is_trial, last_index = last, last_term = last_term },
        server.timing:rpc_timeout())
      if reply then
        server.timing:sample(id, node.now() - began)
        server:see_term(reply.term)
        votes = votes + (reply.is_granted and 1 or 0)
        if reply.time_us and log:last() == last and log:term_at(last) == last_term then
          log.clock:catch_up(reply.time_us)
        end
      end
      missing = missing - 1
      answered:notify()
    end)
  end
  while votes < server.quorum and votes + missing >= server.quorum do
    if not answered:wait(2 * server.timing:rpc_timeout()) then
      return false -- an error has ended the task that asked
    end
  end
  if not is_trial and votes >= server.quorum then -- else a new disk may forget this vote
    node.claim("the vote of", server.id, "in term", term, server.id)
  end
  return votes >= server.quorum and not server.leader
end

-- Whether a candidate gets this server's vote. Its log must not end before the log here, so that a
-- leader has all committed entries (section 5.4.1).
function Election:would_vote(id, body)
  local server = self.server
  local last = server.log:last()
  local last_term = server.log:term_at(last)
  local is_covered = server.rejoin:may_elect(body.last_term, body.last_index)
    and (body.last_term > last_term or (body.last_term == last_term and body.last_index >= last))
  if body.is_trial then -- a leader that asks for votes has stepped down
    return is_covered and body.term > server.term
      and (id == server.leader or node.now() - self.heard_at >= server.timing.election_timeout)
  end
  return is_covered and body.term == server.term and (not server.vote or server.vote == id)
end

function Election:on_vote(id, body)
  local server = self.server
  server.rejoin:wait()
  if not body.is_trial then
    server:see_term(body.term)
  end
  local is_granted = self:would_vote(id, body)
  if is_granted and body.is_trial then
    local planned = self.deadline
    self:postpone(0.2, 0.5) -- gives it time to be elected
    self.deadline = math.max(self.deadline, planned)
  elseif is_granted then
    server:set_term(body.term, id)
    self:postpone(1, 1.5)
  end
  if not server.status:try_sync() then
    return nil, errors.new("crash", tostring(server.log.failure))
  end
  if is_granted and not body.is_trial then
    node.claim("the vote of", server.id, "in term", body.term, id)
  end
  local has_its_log = server.log:term_at(body.last_index) == body.last_term
  return { type = "raft_voted", term = server.term, is_granted = is_granted,
    time_us = has_its_log and server.log.clock:now_us() or nil }
end

return election
