--- Lets the peers that repair a set take turns. If all repaired it at once, each would send
--- everything that it lacks.
---
--- One peer at a time has a turn. When turns bring nothing, the set is whole, and twice as many
--- peers may check that together. A peer that falls silent loses its turn.

local node = require "hearsay"

local LEASE = 4 -- seconds of silence
local MAX_TURNS = 16
local LOOK = 0.5 -- seconds from one look for silent peers to the next

---@class hearsay.gossip.Turn
---@field heard_at number
---@field parts integer the messages that have brought new values

---@class hearsay.gossip.Turns
---@field held table<string, hearsay.gossip.Turn?> by peer
---@field allowed integer turns at a time
---@field waiting integer peers that wait for a turn
---@field filled_at number when a repair last brought new values
---@field ended table a condition
local Turns = {}
Turns.__index = Turns

local by_set = setmetatable({}, { __mode = "k" })

local turns = {}

--- The turns at a set. All links that repair it share them.
---@param set hearsay.seen.seen
---@return hearsay.gossip.Turns
function turns.of(set)
  by_set[set] = by_set[set] or setmetatable({ held = {}, allowed = 1, waiting = 0,
    filled_at = -math.huge, ended = node.condition() }, Turns)
  return by_set[set]
end

---@param self hearsay.gossip.Turns
---@return boolean
local function has_free_turn(self)
  local count = 0
  for id, turn in pairs(self.held) do
    if node.now() - turn.heard_at > LEASE then
      self.held[id] = nil
    else
      count = count + 1
    end
  end
  return count < self.allowed
end

--- Waits for a turn.
---@param id string the peer
---@param patience number seconds
---@return boolean # whether it has got one
function Turns:enter(id, patience)
  local deadline = node.now() + patience
  self.held[id], self.waiting = nil, self.waiting + 1
  while not has_free_turn(self) and node.now() < deadline do
    self.ended:wait(math.min(LOOK, math.max(deadline - node.now(), 1e-3)))
  end
  self.waiting = self.waiting - 1
  if has_free_turn(self) then
    self.held[id] = { heard_at = node.now(), parts = 0 }
  end
  return self.held[id] ~= nil
end

--- Notes a message of a peer's repair.
---@param id string
---@param count integer its new values
function Turns:note(id, count)
  local turn = self.held[id]
  if count > 0 then
    self.filled_at = node.now()
  end
  if turn then
    turn.heard_at, turn.parts = node.now(), turn.parts + math.min(count, 1)
    self.allowed = turn.parts > 1 and 1 or self.allowed
  end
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
