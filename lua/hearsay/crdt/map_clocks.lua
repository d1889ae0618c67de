--- The wall clocks of a map's nodes. Their median shows a node how wrong its own is.

local node = require "hearsay"

local PATIENCE = 1.5 -- seconds from the first peer's offer until the node does without the rest

--- `offset` is a node's wall clock minus our node.now().
---@alias hearsay.crdt.map_clocks.Vote { offset: number, started_at: number }

---@class hearsay.crdt.map_clocks.Clocks
---@field started_at number
---@field first_heard_at number
---@field votes table<string, hearsay.crdt.map_clocks.Vote|false?> by peer; false if it sends none
---@field offset? number the median, once enough peers were heard
local Clocks = {}
Clocks.__index = Clocks

local map_clocks = {}

---@return hearsay.crdt.map_clocks.Clocks
function map_clocks.new()
  return setmetatable({ started_at = node.now(), first_heard_at = math.huge, votes = {} }, Clocks)
end

--- Adds this node's vote to an offer.
---@param offer table
function Clocks:sign(offer)
  offer.wall_ms = math.floor(node.wall_time() * 1000)
  offer.age = math.floor(node.now() - self.started_at)
end

---@param id string
---@param offer table
function Clocks:note(id, offer)
  local now = node.now()
  self.first_heard_at = math.min(self.first_heard_at, now)
  self.votes[id] = offer.wall_ms and offer.age
    and { offset = offer.wall_ms / 1000 - now, started_at = now - offer.age } or false
end

--- Takes the median anew. Of two in the middle, the node that has run longer wins.
function Clocks:update()
  local votes = { { offset = node.wall_time() - node.now(), started_at = self.started_at } }
  for _, id in ipairs(node.peers) do
    if self.votes[id] then
      table.insert(votes, self.votes[id])
    elseif self.votes[id] == nil and node.now() < self.first_heard_at + PATIENCE then
      return
    end
  end
  table.sort(votes, function(a, b) return a.offset < b.offset end)
  local low, high = votes[(#votes + 1) // 2], votes[#votes // 2 + 1]
  self.offset = low.started_at <= high.started_at and low.offset or high.offset
end

--- The whole seconds by which this node's wall clock is behind, if that is known.
---@return integer?
function Clocks:lag()
  return self.offset and math.floor(node.now() + self.offset - node.wall_time() + 0.5)
end

return map_clocks
