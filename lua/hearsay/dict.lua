--- A plain map from strings to JSON values, which you can either store with `durable.keep`, or
--- make the `state` of hearsay.raft. Both write it in the background, so it may be large.
---
---     local stock = durable.keep("stock", dict.new())
---
---     node.on("deliver", { item = "string" }, function(msg)
---       stock:set(msg.body.item, (stock:get(msg.body.item) or 0) + 1)
---       return { type = "deliver_ok" }
---     end)
---
--- As the state of Raft, it needs no `durable.keep`:
---
---     local values = dict.new()
---     local group = raft.start {
---       apply = function(change) values:set(change[1], change[2]) end,
---       state = values,
---     }
---
--- It stores a copy of a table, and `get` returns a new copy, so only `set` changes it.
--- `pairs(stock)` visits its keys and values, in any order. To share a map among nodes without
--- Raft, use hearsay.crdt.map.
-- @module hearsay.dict

local copies = require "hearsay.internal.copies"
local digest = require "hearsay.digest"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local registry = require "hearsay.durable.registry"

local PART_BYTES = 128 << 10
local ABSENT = {}
local WEAK, WEAK_KEYS = { __mode = "v" }, { __mode = "k" }
-- Lua cannot pause while it resizes a table, or while the collector marks it. To keep these pauses
-- short, a large map is split into many tables, called shards.
local SHARDS, SPLIT_AT = 1024, 4096 -- the map is split after SPLIT_AT keys were added

local check_memory, shelves, type = intake.check_memory, registry.shelves, type
local hash, is_utf8 = digest.bytes, expect.is_utf8
local hashes -- hearsay.raft.machine.hashes, once a map has a checksum

-- The map's private fields. They have a prefix, so that `map.name` finds none of them.
local TABLES <const> = "hearsay.shards" -- a list of 1 or SHARDS shards, with frozen values
local UNDOS <const> = "hearsay.undos" -- each shard's Undo, kept only while an iterator needs it
local MASK <const> = "hearsay.mask" -- selects the bits of a key's hash that choose its shard
local ROOM <const> = "hearsay.room" -- how many more keys can be added before the split
local HAS_COPIES <const> = "hearsay.has_copies" -- whether any value may need to be thawed
-- The checksum with which the simulator compares the replicas of Raft; false until Raft asks.
local CHECKSUM <const> = "hearsay.checksum"

--- An undo log for one shard. It holds the old values of the keys that have changed, so that an
--- iterator from `parts` can still read the shard as it was when the iterator was created. `latest`
--- has the values that were overwritten since the most recent call of `parts`. `earlier` has one
--- table for each iterator that has not read the shard yet, with the values that were overwritten
--- between that iterator's creation and the most recent call.
---@alias hearsay.dict.Undo { latest: table<string, any>, earlier: table<table, any> }

---@class hearsay.dict.Map
local Map = {}
Map.__name = "hearsay.dict"
Map.__index = Map
Map.__hearsay_data = TABLES

-- Takes only methods. Data in a field would read back, but neither the store nor a snapshot would
-- have it.
---@param name any
---@param value any
function Map:__newindex(name, value)
  if type(value) ~= "function" then
    error("a dict has no fields. Write map:set(key, value), and read with map:get(key)", 2)
  end
  rawset(self, name, value)
end

local dict = {}

--- Makes an empty map.
---@return hearsay.dict.Map
function dict.new()
  return setmetatable({ [TABLES] = { {} }, [UNDOS] = setmetatable({}, WEAK), [MASK] = 0,
    [ROOM] = SPLIT_AT, [HAS_COPIES] = false, [CHECKSUM] = false }, Map)
end

--- Returns the value of a key.
---@param key string
---@return any value nil if there is none
function Map:get(key)
  local place = self[MASK] > 0 and type(key) == "string" and (hash(key) & self[MASK]) + 1 or 1
  if self[HAS_COPIES] then
    return copies.thaw(self[TABLES][place][key])
  end
  return self[TABLES][place][key]
end

---@param self hearsay.dict.Map
local function split(self)
  local shards = {}
  for place = 1, SHARDS do
    shards[place] = {}
  end
  for key, value in pairs(self[TABLES][1]) do
    shards[(hash(key) & SHARDS - 1) + 1][key] = value
  end
  self[TABLES], self[UNDOS], self[MASK] = shards, setmetatable({}, WEAK), SHARDS - 1
end

-- Returns what a key and its value contribute to the checksum.
---@param key_hash integer
---@param value any
---@return integer
local function share(key_hash, value)
  return value == nil and 0 or hashes.pair(key_hash, hashes.stored(value))
end

--- Sets the value of a key. Raises error 11 for a client's request if the node's memory is full.
---@param key string any text in UTF-8
---@param value any any JSON value; nil removes the key
function Map:set(key, value)
  if type(key) ~= "string" then
    error("map:set: expected a key, a string, got " .. type(key), 2)
  elseif not is_utf8(key) then
    expect.encodable("map:set", "a key", key)
  end
  if value ~= nil then
    check_memory()
  else
    intake.note_effect()
  end
  local kind = type(value)
  if kind == "table" or kind == "userdata" then
    if shelves[self] and not intake.is_loading then
      intake.check_depth(value)
    end
    value, self[HAS_COPIES] = copies.freeze(value), true
  elseif not (kind == "number" and value - value == 0 or kind == "string" and is_utf8(value)) then
    expect.encodable("map:set", "a value", value)
  end
  if shelves[self] then
    local form = assert(registry.note_change(self))
    form:note_key(key)
    local old = value == nil and self:get(key)
    if old then
      form:note_removal(#key + #json.encode(old))
    end
  end
  if self[MASK] == 0 and self[TABLES][1][key] == nil then
    self[ROOM] = self[ROOM] - 1
    if self[ROOM] < 0 then
      split(self)
    end
  end
  local key_hash = (self[CHECKSUM] or self[MASK] > 0) and hash(key) or 0
  local place = (key_hash & self[MASK]) + 1
  local shard, undo = self[TABLES][place], self[UNDOS][place]
  if self[CHECKSUM] then
    local old, new = shard[key], value
    if self[HAS_COPIES] then
      old, new = copies.thaw(old), copies.thaw(new)
    end
    self[CHECKSUM] = self[CHECKSUM] - share(key_hash, old) + share(key_hash, new)
  end
  if undo and undo.latest[key] == nil then
    undo.latest[key] = shard[key] == nil and ABSENT or shard[key]
  end
  shard[key] = value
end

-- Copies into `old` the keys that it lacks, so that each key keeps its oldest known value.
---@param old table<string, any> values that were replaced
---@param later table<string, any> values from a later time
local function add_later(old, later)
  for key, value in pairs(later) do
    if old[key] == nil then
      old[key] = value
    end
  end
end

-- Starts recording the old values of a shard's keys for a new iterator.
---@param self hearsay.dict.Map
---@param place integer
---@param reader table a unique table that identifies the iterator
---@return hearsay.dict.Undo
local function begin_undo(self, place, reader)
  local undo = self[UNDOS][place] or { latest = {}, earlier = setmetatable({}, WEAK_KEYS) }
  if next(undo.latest) then
    for other, old in pairs(undo.earlier) do
      undo.earlier[other] = old or {}
      add_later(undo.earlier[other], undo.latest)
    end
    undo.latest = {}
  end
  self[UNDOS][place], undo.earlier[reader] = undo, false
  return undo
end

-- Returns a copy of a shard as it was when an iterator began, and stops recording for that
-- iterator. A key that was added since then has the value ABSENT.
---@param shard table<string, any>
---@param undo hearsay.dict.Undo
---@param reader table
---@return table<string, any>
local function end_undo(shard, undo, reader)
  local copy = undo.earlier[reader] or {}
  add_later(copy, undo.latest)
  add_later(copy, shard)
  undo.earlier[reader] = nil
  return copy
end

--- Returns an iterator over the map's current contents, in parts. Each part is a table of keys and
--- values. Later calls of `set` do not affect the result, so an unfinished iterator keeps the old
--- values of changed keys in memory.
---@return fun(): table<string, any>?
function Map:parts()
  local shards, undos, place, copy, key = self[TABLES], {}, 1, nil, nil
  for each = 1, #shards do
    undos[each] = begin_undo(self, each, undos)
  end
  return function()
    local part, bytes = {}, 0
    while shards[place] and bytes < PART_BYTES do
      if not copy then
        copy, undos[place] = end_undo(shards[place], undos[place], undos), nil
      end
      local value
      key, value = next(copy, key)
      if key == nil then
        place, copy = place + 1, nil
      elseif not rawequal(value, ABSENT) then
        part[key] = copies.thaw(value)
        bytes = bytes + #key + #(type(value) == "string" and value or json.encode(part[key]))
      end
    end
    return next(part) and part
  end
end

---@return fun(): string?, any
function Map:__pairs()
  local next_part = self:parts()
  local part, key = {}, nil ---@type table<string, any>?, string?
  return function()
    while part do
      local value
      key, value = next(part, key)
      if key then
        return key, value
      end
      part = next_part()
    end
  end
end

-- Begins to keep the checksum. Raft calls this in the simulator.
function Map:_track_checksum()
  hashes = require "hearsay.raft.machine.hashes"
  self[CHECKSUM] = 0
  for _, shard in ipairs(self[TABLES]) do
    for key, value in pairs(shard) do
      self[CHECKSUM] = self[CHECKSUM] + share(hash(key), copies.thaw(value))
    end
  end
end

--- Removes all keys.
function Map:clear()
  if shelves[self] then
    assert(registry.note_change(self)):note_clear()
  end
  intake.note_effect()
  self[TABLES], self[UNDOS], self[MASK], self[ROOM] = { {} }, setmetatable({}, WEAK), 0, SPLIT_AT
  self[CHECKSUM] = self[CHECKSUM] and 0
end

--- Sets every key and value of a part that `parts` returned.
---@param part table<string, any>
function Map:add(part)
  for key, value in pairs(part) do
    self:set(key, value)
  end
end

-- Tells hearsay.durable how to store the map.
Map["hearsay.form"] = function(self, shelf)
  return require("hearsay.durable.dict")(self, shelf)
end

return dict
