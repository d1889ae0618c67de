---@meta hearsay.raft.map
-- Written by `make docs`.

---A map from strings to JSON values, as the `state` of hearsay.raft. Its snapshots are written in
---the background, so it may be large.
---
---    local map = require "hearsay.raft.map"
---    local raft = require "hearsay.raft"
---
---    local values = map.new()
---    local group = raft.start {
---      apply = function(change) values:set(change[1], change[2]) end,
---      state = values,
---    }
---
---The map stores a copy of a table, and `get` returns a new copy. So call `set` to keep a change.
---@class hearsay.raft.map
local map = {}

---Makes an empty map.
---@return hearsay.raft.map.Map
function map.new() end

---@class hearsay.raft.map.Map
local a_map = {}

---Returns the value of a key.
---@param key string
---@return any # value nil if there is none
function a_map:get(key) end

---Sets the value of a key.
---@param key string any text in UTF-8
---@param value any any JSON value; nil removes the key
function a_map:set(key, value) end

---Returns an iterator over the map's current contents, in parts. Each part is a table of keys and
---values. Later calls of `set` do not affect the result, so an unfinished iterator keeps the old
---values of changed keys in memory.
---@return fun(): table<string, any>?
function a_map:parts() end

---Removes all keys.
function a_map:clear() end

---Sets every key and value of a part that `parts` returned.
---@param part table<string, any>
function a_map:add(part) end

return map
