--- A map from strings to JSON values, as the `state` of hearsay.raft. Its snapshots are written in
--- the background, so it may be large.
---
---     local map = require "hearsay.raft.map"
---     local raft = require "hearsay.raft"
---
---     local values = map.new()
---     local group = raft.start {
---       apply = function(change) values:set(change[1], change[2]) end,
---       state = values,
---     }
---
--- Never change a table that is a value in the map: set a new one.
-- @module hearsay.raft.map

local digest = require "hearsay.digest"
local hashes = require "hearsay.raft.hashes"
local json = require "hearsay.json"

local PART_BYTES = 128 << 10
local REMOVED = {}
-- Lua resizes a table, and marks it for the collector, in one step. So a large map has many tables.
local SHARDS, SPLIT_AT = 1024, 4096 -- and the keys from which it has them

local hash = digest.bytes

-- Private fields of a map. Plain names are the script's.
local TABLES <const> = "hearsay.shards" -- one, or SHARDS; frozen until a snapshot has read them
local MASK <const> = "hearsay.mask" -- of the bits of a hash that choose the shard
local ROOM <const> = "hearsay.room" -- new keys until the only shard is split
local CHECKSUM <const> = "hearsay.checksum" -- for the simulator. A real node removes it

---@class hearsay.raft.map.Map
---@field changes table<integer, table<string, any>|false> of the frozen shards; false if none yet
local Map = {}
Map.__index = Map

local map = {}

--- Makes an empty map.
---@return hearsay.raft.map.Map
function map.new()
  return setmetatable({ [TABLES] = { {} }, changes = {}, [MASK] = 0, [ROOM] = SPLIT_AT,
    [CHECKSUM] = 0 }, Map)
end

--- The value of a key.
---@param key string
---@return any value nil if there is none
function Map:get(key)
  local place = self[MASK] > 0 and type(key) == "string" and (hash(key) & self[MASK]) + 1 or 1
  local changes = self.changes[place]
  if not changes or changes[key] == nil then
    return self[TABLES][place][key]
  elseif changes[key] == REMOVED then
    return nil
  end
  return changes[key]
end

---@param self hearsay.raft.map.Map
local function split(self)
  local shards = {}
  for place = 1, SHARDS do
    shards[place] = {}
  end
  for key, value in pairs(self[TABLES][1]) do
    shards[(hash(key) & SHARDS - 1) + 1][key] = value
  end
  self[TABLES], self[MASK] = shards, SHARDS - 1
end

-- What a key adds to the checksum.
---@param key_hash integer
---@param value any
---@return integer
local function share(key_hash, value)
  return value == nil and 0 or hashes.pair(key_hash, hashes.stored(value))
end

--- Sets the value of a key.
---@param key string
---@param value any any JSON value; nil removes the key
function Map:set(key, value)
  if type(key) ~= "string" then
    error("map:set: expected a key, a string, got " .. type(key), 2)
  elseif self[MASK] == 0 and self[TABLES][1][key] == nil then
    self[ROOM] = self[ROOM] - 1
    if self[ROOM] < 0 and self.changes[1] == nil then
      split(self)
    end
  end
  local key_hash = hash(key)
  local place = (key_hash & self[MASK]) + 1
  local changes = self.changes[place]
  if self[CHECKSUM] then
    self[CHECKSUM] = self[CHECKSUM] - share(key_hash, self:get(key)) + share(key_hash, value)
  end
  if changes == nil then
    self[TABLES][place][key] = value
    return
  elseif not changes then
    changes = {}
    self.changes[place] = changes
  end
  if value == nil then
    changes[key] = REMOVED
  else
    changes[key] = value
  end
end

-- Moves its changes into a frozen shard. If memory runs out, the map still has the same values.
---@param self hearsay.raft.map.Map
---@param place integer
local function thaw(self, place)
  local shard = self[TABLES][place]
  for key, value in pairs(self.changes[place] or {}) do
    if value == REMOVED then
      shard[key] = nil
    else
      shard[key] = value
    end
  end
  self.changes[place] = nil
end

--- Returns an iterator over parts of the map as it is now, whatever is set later. Each part is a
--- table of keys and values. An earlier iterator must not be used again.
---@return fun(): table<string, any>?
function Map:parts()
  local shards, place, key = self[TABLES], 1, nil
  for each = 1, #shards do
    thaw(self, each)
    self.changes[each] = false
  end
  return function()
    local part, bytes = {}, 0
    while shards[place] and bytes < PART_BYTES do
      local value
      key, value = next(shards[place], key)
      if key == nil then
        thaw(self, place)
        place = place + 1
      else
        part[key] = value
        bytes = bytes + #key + #(type(value) == "string" and value or json.encode(value))
      end
    end
    return next(part) and part
  end
end

--- Removes all keys.
function Map:clear()
  self[TABLES], self.changes, self[MASK], self[ROOM] = { {} }, {}, 0, SPLIT_AT
  self[CHECKSUM] = self[CHECKSUM] and 0
end

--- Sets all keys of a part.
---@param part table<string, any>
function Map:add(part)
  for key, value in pairs(part) do
    self:set(key, value)
  end
end

return map
