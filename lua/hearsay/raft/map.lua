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

local json = require "hearsay.json"

local PART_BYTES = 128 << 10
local REMOVED = {}

---@class hearsay.raft.map.Map
---@field values table<string, any> does not change while a snapshot reads it
---@field changes? table<string, any> those since that snapshot began
local Map = {}
Map.__index = Map

local map = {}

--- Makes an empty map.
---@return hearsay.raft.map.Map
function map.new()
  return setmetatable({ values = {} }, Map)
end

--- The value of a key.
---@param key string
---@return any value nil if there is none
function Map:get(key)
  local value = self.changes and self.changes[key]
  if value == nil then
    return self.values[key]
  elseif value == REMOVED then
    return nil
  end
  return value
end

--- Sets the value of a key.
---@param key string
---@param value any any JSON value; nil removes the key
function Map:set(key, value)
  if type(key) ~= "string" then
    error("map:set: expected a key, a string, got " .. type(key), 2)
  elseif not self.changes then
    self.values[key] = value
  elseif value == nil then
    self.changes[key] = REMOVED
  else
    self.changes[key] = value
  end
end

-- Moves the changes into the values.
---@param self hearsay.raft.map.Map
local function end_snapshot(self)
  local changes = self.changes or {}
  self.changes = nil
  for key, value in pairs(changes) do
    if value == REMOVED then
      self.values[key] = nil
    else
      self.values[key] = value
    end
  end
end

--- Returns an iterator over parts of the map as it is now, whatever is set later. Each part is a
--- table of keys and values. An earlier iterator must not be used again.
---@return fun(): table<string, any>?
function Map:parts()
  end_snapshot(self)
  self.changes = {}
  local key, value = next(self.values)
  return function()
    if key == nil then
      end_snapshot(self)
      return nil
    end
    local part, bytes = {}, 0
    while key ~= nil and bytes < PART_BYTES do
      part[key] = value
      bytes = bytes + #key + #(type(value) == "string" and value or json.encode(value))
      key, value = next(self.values, key)
    end
    return part
  end
end

--- Removes all keys.
function Map:clear()
  self.values, self.changes = {}, nil
end

--- Sets all keys of a part.
---@param part table<string, any>
function Map:add(part)
  for key, value in pairs(part) do
    self:set(key, value)
  end
end

return map
