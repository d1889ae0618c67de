---@meta hearsay.dict
-- Written by `make docs`.

---A plain map from strings to JSON values, which you can either store with `durable.keep`, or
---make the `state` of hearsay.raft. Both write it in the background, so it may be large.
---
---    local stock = durable.keep("stock", dict.new())
---
---    node.on("deliver", { item = "string" }, function(msg)
---      stock:set(msg.body.item, (stock:get(msg.body.item) or 0) + 1)
---      return { type = "deliver_ok" }
---    end)
---
---As the state of Raft, it needs no `durable.keep`:
---
---    local values = dict.new()
---    local group = raft.start {
---      apply = function(change) values:set(change[1], change[2]) end,
---      state = values,
---    }
---
---It stores a copy of a table, and `get` returns a new copy, so only `set` changes it.
---`pairs(stock)` visits its keys and values, in any order. To share a map among nodes without
---Raft, use hearsay.crdt.map.
---@class hearsay.dict
local dict = {}

---Makes an empty map.
---@return hearsay.dict.Map
function dict.new() end

---@class hearsay.dict.Map
local a_map = {}

---Returns the value of a key.
---@param key string
---@return any # value nil if there is none
function a_map:get(key) end

---Sets the value of a key. Raises error 11 for a client's request if the node's memory is full.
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

return dict
