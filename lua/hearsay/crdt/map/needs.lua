--- Names the changes of running nodes that a delta builds on, in place of repeating them. Their
--- writers send them to everybody anyway.
---
---     [hash, count, count, ..]      for each of node.ids: the count of its present life, or 0
---
--- The hash is of those dots, so it shows whether both sides mean the same lives.

local json = require "hearsay.json"
local map_store = require "hearsay.crdt.map.store"
local node = require "hearsay"

local MAX_REPEATED = 2 -- lives whose changes are cheap to repeat, which spares the peer a wait

local map_needs = {}

---@param store hearsay.crdt.map.store.Store
---@param running table<string, string> by peer: the name of its life
---@param has table<string, integer> the receiver's vector
---@return integer[]? needs nil if they are few
---@return table<string, integer>? counts the same, by life
function map_needs.make(store, running, has)
  local needs, counts, hash, lives = json.array({ 0 }), {}, 0, 0
  for place, id in ipairs(node.ids) do
    local life = store.lives[running[id]]
    needs[place + 1] = 0
    if life and life.count > (has[life.name] or 0) then
      needs[place + 1], counts[life.name] = life.count, life.count
      hash, lives = hash + map_store.hash_dot(life, life.count), lives + 1
    end
  end
  if lives <= MAX_REPEATED then
    return nil
  end
  needs[1] = hash >> 24
  return needs, counts
end

--- Whether a store has what a delta needs.
---@param store hearsay.crdt.map.store.Store
---@param running table<string, string>
---@param own_life string
---@param needs any
---@return boolean
function map_needs.are_met(store, running, own_life, needs)
  local hash = 0
  for place, id in ipairs(node.ids) do
    local count = json.is_array(needs) and needs[place + 1]
    if count ~= 0 then
      local life = store.lives[id == node.id and own_life or running[id]]
      if not life or math.type(count) ~= "integer" or life.count < count then
        return false
      end
      hash = hash + map_store.hash_dot(life, count)
    end
  end
  return hash >> 24 == needs[1]
end

return map_needs
