---@meta hearsay.crdt.pn_counter
-- Written by `make docs`.

---A counter that goes up and down. hearsay.crdt describes what all types have in common.
---
---    local durable = require "hearsay.durable"
---    local node = require "hearsay"
---    local pn_counter = require "hearsay.crdt.pn_counter"
---
---    local stock = durable.keep("stock", pn_counter.new())
---    require("hearsay.crdt.gossip").start(stock)
---
---    node.on("restock", { delta = "integer" }, function(msg)
---      stock:add(msg.body.delta)
---      return { type = "restock_ok", stock = stock:value() }
---    end)
---
---It consists of two counters that only grow, one for what was added and one for what was taken
---away. With a single count nobody could tell which of two values is the later one.
---@class hearsay.crdt.pn_counter
local pn_counter = {}

---Makes a counter at 0.
---@return hearsay.crdt.pn_counter.PNCounter
function pn_counter.new() end

---@class hearsay.crdt.pn_counter.PNCounter
local a_pn_counter = {}

---Counts up or down.
---
---Raises error 12 (malformed-request) for any other delta. In a handler, that becomes the reply
---@param replica? string only before init and in plain Lua
---@param delta integer
---@return table|nil # a state with only this change, which is all that others need to merge
---@return hearsay.errors.err|nil # abort if all that was ever added, or taken away, would not fit 64 bits. Nothing is changed
---@overload fun(self: hearsay.crdt.pn_counter.PNCounter, delta: integer): table|nil, hearsay.errors.err|nil
function a_pn_counter:add(replica, delta) end

---Returns what was added minus what was taken away.
---@return integer|nil
---@return hearsay.errors.err|nil # abort if either does not fit 64 bits
function a_pn_counter:value() end

---Returns the counts of all replicas.
---@return table # `p` and `n`, each a table of replica to count
function a_pn_counter:state() end

---Adds the counts of another replica.
---@param state table
---@return boolean|nil # whether anything was new
---@return hearsay.errors.err|nil # malformed_request; nothing is changed
function a_pn_counter:merge(state) end

---Calls a function after each change of the value. hearsay.crdt says how callbacks run.
---@param fn fun(value:integer,old:integer)
function a_pn_counter:on_change(fn) end

return pn_counter
