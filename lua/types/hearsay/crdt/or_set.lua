---@meta hearsay.crdt.or_set
-- Written by `make docs`.

---A set with add and remove, in which an add wins over a concurrent remove. hearsay.crdt describes
---what all types have in common.
---
---    local durable = require "hearsay.durable"
---    local node = require "hearsay"
---    local or_set = require "hearsay.crdt.or_set"
---
---    local cart = durable.keep("cart", or_set.new())
---    require("hearsay.crdt.gossip").start(cart)
---
---    node.on("swap", { old = "any", new = "any" }, function(msg)
---      cart:remove(msg.body.old)
---      cart:add(msg.body.new)
---      return { type = "swap_ok", items = cart:value() }
---    end)
---
---A remove affects only the adds that its replica has seen, and a removed element can be added
---again. A state holds only the current elements, and one number for each replica.
---
---A node becomes a new replica at each start, even with hearsay.durable, because its disk may be an
---old copy. So each restart that is followed by an add permanently adds about 20 bytes to the
---state.
---
---`add`, `remove` and `has` are O(1), `merge` is O(n), and `state` sorts: O(n log(n)).
---@class hearsay.crdt.or_set
local or_set = {}

---Makes an empty set.
---@return hearsay.crdt.or_set.ORSet
function or_set.new() end

---@class hearsay.crdt.or_set.ORSet
local a_or_set = {}

---Adds a copy of an element. If the set has it already, the add still wins over concurrent
---removes.
---@param replica? string only before init and in plain Lua
---@param element any any JSON value, where 1, 1.0 and "1" are different
---@return boolean? # whether it is new
---@return hearsay.errors.err? # abort if this replica's count of adds would overflow 64 bits
---@overload fun(self: hearsay.crdt.or_set.ORSet, element: any): boolean?, hearsay.errors.err?
function a_or_set:add(replica, element) end

---Removes an element, with all adds of it that this replica has seen.
---@param element any
---@return boolean # whether the set had it
function a_or_set:remove(element) end

---Whether the set has an element.
---@param element any
---@return boolean
function a_or_set:has(element) end

---Returns copies of the elements, in the order of their JSON texts.
---@return any[]
function a_or_set:value() end

---Returns the set's state for `merge`: the elements, each with the ids of its adds (dots).
---@return table # `seen`, the state of a version vector, and `entries`, an array of [element, {replica: number}]
function a_or_set:state() end

---Merges the adds and removes in another replica's state into this set.
---@param state table
---@return boolean? # whether the state has changed; nil on an error, which changes nothing
---@return hearsay.errors.err? # malformed_request
function a_or_set:merge(state) end

---Registers a function to call for each element that is added or removed. hearsay.crdt says how
---callbacks run.
---@param fn fun(element: any, is_present: boolean)
function a_or_set:on_change(fn) end

return or_set
