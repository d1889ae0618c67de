---@meta hearsay.dict
-- Written by `make docs`.

---A plain map from strings to JSON values, which you can either store with `durable.keep`, or
---make the `state` of hearsay.raft. Both write it in the background, so it may be large.
---
---    local dict = require "hearsay.dict"
---    local durable = require "hearsay.durable"
---    local node = require "hearsay"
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
---It stores a copy of each value, and `get` returns a new copy, so only `set` changes it. `#stock`
---is the number of its keys. `pairs(stock)` visits its keys and values as `scan` does. To share a
---map among nodes without Raft, use hearsay.crdt.map.
---
---Cost: `get` and `set` are O(log n), plus the copy. A key takes its bytes, its value's JSON text
---and about 40 bytes. They count towards `--max-memory`, but Lua's collector never visits them.
---@class hearsay.dict
local dict = {}

---Makes an empty dict.
---@return hearsay.dict.Dict
function dict.new() end

---@class hearsay.dict.Dict
local a_dict = {}

---Returns the value of a key.
---@param key string
---@return any # value nil if there is none
function a_dict:get(key) end

---Sets the value of a key. Raises error 11 for a client's request if the node's memory is full.
---@param key string any text in UTF-8
---@param value any any JSON value; nil removes the key
function a_dict:set(key, value) end

---Returns an iterator over the keys that begin with a prefix, and their values. The keys come in
---the order of their bytes, so "10" is before "9". It visits the dict as it is now, so the loop
---may wait, and may change the dict. It costs O(log n) to begin.
---
---    local users = dict.new()
---
---    node.on("admins", { after = "string?" }, function(msg) -- one page of a long list
---      local names = json.array()
---      for name in users:scan("admin:", msg.body.after) do
---        table.insert(names, name)
---        if #names == 100 then break end
---      end
---      return { type = "admins_ok", names = names }
---    end)
---@param prefix? string by default it visits all keys
---@param after? string visits only the keys after this one, which need not exist
---@return fun(): string?, any
function a_dict:scan(prefix, after) end

---Returns an iterator over the dict's current contents, in parts. Each part is a table of keys and
---values. Later calls of `set` do not affect the result, so an unfinished iterator keeps the old
---values of changed keys in memory.
---@return fun(): table<string, any>?
function a_dict:parts() end

---Removes all keys. It refuses an argument in every host, since that may be meant as a prefix.
function a_dict:clear() end

---Sets every key and value of a part that `parts` returned.
---@param part table<string, any>
function a_dict:add(part) end

return dict
