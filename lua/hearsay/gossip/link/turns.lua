--- Makes the peers that repair one of this node's sets take turns. If all peers repaired the set at
--- once, each of them would send every missing value.
---
--- One peer at a time has a turn, with these exceptions:
---
--- * When turns bring few or no new values, the set is probably complete. While peers are waiting,
---   each such turn raises the number of turns that may be held at once.
--- * A peer that sends no values for a while loses its turn.
--- * A long turn may be due to a slow link, so another peer is admitted after 2, 6, 18, .. seconds.
---   A peer that then sends mostly known values loses its turn, unless it has sent more than twice
---   as many values as each other peer with a turn.

local node = require "hearsay"

-- A peer loses its turn after this many seconds without sending values or a comparison request.
local LEASE = 4
local MAX_TURNS = 16
-- If a peer's turn lasts long, a second peer may repair at the same time. FIRST_DELAY is the
-- seconds until that happens, and the delay grows by the factor BACKOFF for each further peer.
local FIRST_DELAY, BACKOFF = 2, 3
-- Seconds that a peer with a new turn gets to speed up, before we compare its rate with the other
-- peers' rates.
local GRACE = 1
local POLL = 0.5 -- seconds between checks for a free turn

---@class hearsay.gossip.Turn
---@field active_at number when the peer was last active; the turn expires LEASE seconds later
---@field parts integer how many of the peer's messages in this turn contained new values

---@class hearsay.gossip.Turns
---@field held table<string, hearsay.gossip.Turn?> the current turns, by the id of the peer
---@field received table<string, integer?> how many values each peer has sent since `given_at`
---@field allowed integer how many turns may be held at once
---@field given_at number when a turn was last given
---@field delay number seconds after `given_at` until another peer gets a turn even though `allowed`
---   turns are held
---@field waiting integer how many peers are waiting for a turn
---@field filled_at number when a repair last brought new values
---@field ended table a condition variable that `leave` notifies
local Turns = {}
Turns.__index = Turns

local by_set = setmetatable({}, { __mode = "k" })

local turns = {}

--- Returns the object that decides which peers may currently repair a set, and creates it on first
--- use. All links of the set share that object.
---@param set hearsay.seen.seen
---@return hearsay.gossip.Turns
function turns.of(set)
  by_set[set] = by_set[set] or setmetatable({ held = {}, received = {}, allowed = 1, given_at = 0,
    delay = FIRST_DELAY, waiting = 0, filled_at = -math.huge, ended = node.condition() }, Turns)
  return by_set[set]
end

-- Ends the turns of peers that have been inactive for LEASE seconds. Returns how many turns remain.
---@return integer
function Turns:count_held()
  local count = 0
  for id, turn in pairs(self.held) do
    if node.now() - turn.active_at > LEASE then
      self.held[id] = nil
    else
      count = count + 1
    end
  end
  return count
end

---@param id string
---@return boolean # whether the peer was given a turn
function Turns:try_to_give(id)
  local count, now = self:count_held(), node.now()
  if count == 0 then
    self.delay = FIRST_DELAY
  elseif count >= self.allowed then
    if now - self.given_at < self.delay then
      return false
    end
    self.delay = BACKOFF * self.delay
  end
  self.held[id], self.received, self.given_at = { active_at = now, parts = 0 }, {}, now
  return true
end

--- Waits until a peer can be given a turn, or until the timeout.
---@param id string the peer
---@param timeout number seconds
---@return boolean # whether the peer was given a turn
function Turns:enter(id, timeout)
  local deadline = node.now() + timeout
  self.held[id], self.waiting = nil, self.waiting + 1
  local has_turn = self:try_to_give(id)
  while not has_turn and node.now() < deadline do
    self.ended:wait(math.min(POLL, math.max(deadline - node.now(), 1e-3)))
    has_turn = self:try_to_give(id)
  end
  self.waiting = self.waiting - 1
  return has_turn
end

--- Records that a peer is still active, so that its turn does not expire. Does nothing if the peer
--- has no turn.
---@param id string
function Turns:renew(id)
  if self.held[id] then
    self.held[id].active_at = node.now()
  end
end

-- Whether another peer is repairing the set at a comparable rate: it has sent at least half as many
-- values as the peer `id`. The counts restart whenever a peer gets a turn, and the result is always
-- false for the first GRACE seconds after that.
---@param id string
---@return boolean
function Turns:has_contender(id)
  if node.now() - self.given_at < GRACE or self:count_held() == 0 then
    return false
  end
  for other in pairs(self.held) do
    if other ~= id and 2 * (self.received[other] or 0) >= self.received[id] then
      return true
    end
  end
  return false
end

--- Records that a repair message with values has arrived from a peer, and keeps that peer's turn
--- from expiring.
---@param id string
---@param count integer the number of values in the part
---@param new integer how many of these values the set lacked
---@return boolean # whether the peer should stop, because another peer is sending the same values
function Turns:note_part(id, count, new)
  local turn = self.held[id]
  self:renew(id)
  if new > 0 then
    self.filled_at = node.now()
  end
  if turn and new > 0 then
    turn.parts = turn.parts + 1
    self.allowed = turn.parts > 1 and 1 or self.allowed
  end
  self.received[id] = (self.received[id] or 0) + count
  if 2 * new < count and self:has_contender(id) then
    self.held[id] = nil
    return true
  end
  return false
end

--- Ends a peer's turn, if it has one.
---@param id string
function Turns:leave(id)
  local turn = self.held[id]
  if turn then
    local needs_more = turn.parts <= 1 and self.waiting > 1
    self.held[id], self.allowed = nil, needs_more and math.min(self.allowed + 1, MAX_TURNS) or 1
    self.ended:notify()
  end
end

return turns
