--- Finds the peers that a host cannot hear. An operator may reach every node while the link between
--- two of them is cut, so only the hosts themselves can tell.
--
-- In each round, the host greets the peers that it has not heard since the last round. A host of
-- any release answers a greeting. So each pair of hosts exchanges two messages in two rounds.
--
-- We count rounds, and not seconds, so that a host which was itself frozen blames nobody.
-- @module live.hearing

local ROUND = 2 -- seconds
-- A peer is unheard once three greetings in a row have had no answer. Its first silent round has no
-- greeting, and the greeting of the latest round may still be under way.
local UNHEARD_ROUNDS = 5

---@class live.Hearing
---@field peers string[]
---@field silent_rounds table<string, integer> by peer, the rounds that have begun since we heard it
---@field next_round number
local Hearing = {}
Hearing.__index = Hearing

local hearing = {}

---@param own_id string
---@param ids string[] the ids of all nodes
---@return live.Hearing
function hearing.new(own_id, ids)
  local self = setmetatable({ peers = {}, silent_rounds = {}, next_round = 0 }, Hearing)
  for _, id in ipairs(ids) do
    if id ~= own_id then
      table.insert(self.peers, id)
      self.silent_rounds[id] = 0
    end
  end
  return self
end

---@param id string
---@return boolean
function Hearing:is_unheard(id)
  return (self.silent_rounds[id] or 0) >= UNHEARD_ROUNDS
end

--- Whether a peer has become unheard in the latest round.
---@param id string
---@return boolean
function Hearing:has_fallen_silent(id)
  return self.silent_rounds[id] == UNHEARD_ROUNDS
end

--- Notes a greeting or an answer from a peer.
---@param id string
function Hearing:hear(id)
  self.silent_rounds[id] = 0
end

--- Begins a round if one is due.
---@param now number
---@return string[]? ids the peers to greet; nil if no round is due
function Hearing:begin_round(now)
  if now < self.next_round then
    return nil
  end
  self.next_round = now + ROUND
  local ids = {}
  for _, id in ipairs(self.peers) do
    self.silent_rounds[id] = self.silent_rounds[id] + 1
    if self.silent_rounds[id] > 1 then
      table.insert(ids, id)
    end
  end
  return ids
end

---@return string[] ids
function Hearing:unheard()
  local ids = {}
  for _, id in ipairs(self.peers) do
    if self:is_unheard(id) then
      table.insert(ids, id)
    end
  end
  return ids
end

return hearing
