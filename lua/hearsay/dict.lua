--- A plain map from strings to JSON values, which you can either store with `durable.keep`, or
--- make the `state` of hearsay.raft. Both write it in the background, so it may be large.
---
---     local dict = require "hearsay.dict"
---     local durable = require "hearsay.durable"
---     local node = require "hearsay"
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
--- It stores a copy of each value, and `get` returns a new copy, so only `set` changes it. `#stock`
--- is the number of its keys. `pairs(stock)` visits its keys and values as `scan` does. To share a
--- map among nodes without Raft, use hearsay.crdt.map.
---
--- Cost: `get` and `set` are O(log n), plus the copy. A key takes its bytes, its value's JSON text
--- and about 40 bytes. They count towards `--max-memory`, but Lua's collector never visits them.
-- @module hearsay.dict

local core = require "hearsay.dict_core"
local digest = require "hearsay.digest"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local registry = require "hearsay.durable.registry"
local table_use = require "hearsay.internal.table_use"

local hashes -- hearsay.raft.machine.hashes, once a dict has a checksum

-- The dict's private fields. They have a prefix, so that `dict.name` finds none of them.
local ITEMS <const> = "hearsay.items" -- the keys and values: see core/bind/dict.c
-- The checksum with which the simulator compares the replicas of Raft; false until Raft asks.
local CHECKSUM <const> = "hearsay.checksum"

---@class hearsay.dict.Dict
local Dict = {}
Dict.__name = "hearsay.dict"
Dict.__index = Dict
Dict.__hearsay_data = ITEMS

-- Takes no data even before init, where `stock.milk = 1` would be meant as the first contents.
---@param name any
---@param value any
function Dict:__newindex(name, value)
  if type(value) ~= "function" then
    table_use.refusals.__newindex(Dict.__name)
  end
  rawset(self, name, value)
end

local dict = {}

--- Makes an empty dict.
---@return hearsay.dict.Dict
function dict.new()
  return setmetatable({ [ITEMS] = core.new(), [CHECKSUM] = false }, Dict)
end

--- Returns the value of a key.
---@param key string
---@return any value nil if there is none
function Dict:get(key)
  return self[ITEMS]:get(key)
end

-- Returns what a key and its value contribute to the checksum.
---@param key string
---@param value any
---@return integer
local function share(key, value)
  return value == nil and 0 or hashes.pair(digest.bytes(key), hashes.stored(value))
end

-- Raises the error for a key or a value that `set` cannot take.
---@param self hearsay.dict.Dict
---@param key any
---@param value any
---@param why string the reason of the C code
local function refuse(self, key, value, why)
  expect.that("dict:set", type(key) == "string", "a key, a string", key)
  expect.encodable("dict:set", "a key", key)
  expect.encodable("dict:set", "a value", value)
  if registry.shelves[self] then
    intake.check_depth(value)
  end
  require("hearsay.internal.misuse").raise("dict:set: " .. why)
end

--- Sets the value of a key. Raises error 11 for a client's request if the node's memory is full.
---@param key string any text in UTF-8
---@param value any any JSON value; nil removes the key
function Dict:set(key, value)
  local items, checksum, old = self[ITEMS], self[CHECKSUM], nil
  if checksum and type(key) == "string" then
    old = items:get(key)
  end
  local why = items:set(key, value)
  if why then
    refuse(self, key, value, why)
  elseif checksum then
    self[CHECKSUM] = checksum - share(key, old) + share(key, items:get(key))
  end
end

--- Returns an iterator over the keys that begin with a prefix, and their values. The keys come in
--- the order of their bytes, so "10" is before "9". It visits the dict as it is now, so the loop
--- may wait, and may change the dict. It costs O(log n) to begin.
---
---     local users = dict.new()
---
---     node.on("admins", { after = "string?" }, function(msg) -- one page of a long list
---       local names = json.array()
---       for name in users:scan("admin:", msg.body.after) do
---         table.insert(names, name)
---         if #names == 100 then break end
---       end
---       return { type = "admins_ok", names = names }
---     end)
---@param prefix? string by default it visits all keys
---@param after? string visits only the keys after this one, which need not exist
---@return fun(): string?, any
function Dict:scan(prefix, after)
  if after == json.null then -- a client's way to ask for the first page
    after = nil
  end
  expect.that("dict:scan", prefix == nil or type(prefix) == "string", "a prefix, a string", prefix)
  expect.that("dict:scan", after == nil or type(after) == "string",
    "a key to begin after, a string", after)
  return self[ITEMS]:scan(prefix or "", after)
end

--- Returns an iterator over the dict's current contents, in parts. Each part is a table of keys and
--- values. Later calls of `set` do not affect the result, so an unfinished iterator keeps the old
--- values of changed keys in memory.
---@return fun(): table<string, any>?
function Dict:parts()
  return self[ITEMS]:parts()
end

---@return fun(): string?, any
function Dict:__pairs()
  return self[ITEMS]:scan("")
end

---@return integer
function Dict:__len()
  return #self[ITEMS]
end

-- Begins to keep the checksum. Raft calls this in the simulator.
function Dict:_track_checksum()
  hashes = require "hearsay.raft.machine.hashes"
  self[CHECKSUM] = 0
  for key, value in self[ITEMS]:scan("") do
    self[CHECKSUM] = self[CHECKSUM] + share(key, value)
  end
end

--- Removes all keys. It refuses an argument in every host, since that may be meant as a prefix.
function Dict:clear(...)
  expect.that("dict:clear", select("#", ...) == 0, "no argument", (...),
    "To remove some keys, `scan` them and `set` each to nil")
  if registry.shelves[self] then
    registry.shelves[self]:note_clear()
  end
  self[ITEMS]:clear()
  self[CHECKSUM] = self[CHECKSUM] and 0
end

--- Sets every key and value of a part that `parts` returned.
---@param part table<string, any>
function Dict:add(part)
  for key, value in pairs(part) do
    self:set(key, value)
  end
end

Dict["hearsay.keep"] = function(self)
  self[ITEMS]:allow_undo()
end

-- Tells hearsay.durable how to store the dict.
Dict["hearsay.form"] = function(self, shelf)
  return require("hearsay.durable.dict")(self[ITEMS], shelf)
end

table_use.restrict(Dict)

return dict
