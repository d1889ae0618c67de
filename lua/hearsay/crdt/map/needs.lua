--- The `needs` of a pushed delta name the changes of other running nodes that the delta depends on.
--- The delta can then omit those changes, which their writers send to every node anyway.
---
---     [hash, count, count, ..]
---
--- There is one count for each of node.ids: the number of events required from that node's current
--- incarnation, or 0. The hash covers the incarnations' names and the counts, so the receiver can
--- check that both nodes mean the same incarnations.

local cluster = require "hearsay.internal.cluster"
local json = require "hearsay.json"
local map_store = require "hearsay.crdt.map.store"
local node = require "hearsay"

-- If a delta depends on the changes of at most this many other nodes, it includes those changes, so
-- that the receiver does not have to wait for them.
local MAX_REPEATED = 2

local map_needs = {}

--- Lists the peers' changes that this store has and the receiver may lack.
---@param store hearsay.crdt.map.store.Store
---@param running table<string, string> the name of each peer's current incarnation
---@param has table<string, integer> the receiver's vector
---@return integer[]? needs the encoded list; nil if at most MAX_REPEATED peers wrote changes that
---  the receiver may lack
---@return table<string, integer>? counts the required number of events, keyed by the name of the
---  incarnation that wrote them
function map_needs.make(store, running, has)
  local needs, counts, hash, lives = json.array({ 0 }), {}, 0, 0
  for place, id in ipairs(cluster.ids) do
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

--- Whether the store has all the changes that `needs` names.
---@param store hearsay.crdt.map.store.Store
---@param running table<string, string>
---@param own_life string
---@param needs any
---@return boolean
function map_needs.are_met(store, running, own_life, needs)
  local hash = 0
  for place, id in ipairs(cluster.ids) do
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
