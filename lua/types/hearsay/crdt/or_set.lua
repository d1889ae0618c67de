---@meta hearsay.crdt.or_set
-- Written by `make docs`.

---A set with add and remove, in which an add wins over a concurrent remove. hearsay.crdt describes
---what all types have in common.
---
---    local cart = or_set.new()
---    cart:add("milk")
---    cart:remove("milk")
---
---Each add has its own tag, a *dot*: [replica, number]. A remove deletes the dots that its replica
---has seen (observed-remove). A concurrent add has another dot, and stays. A removed element can be
---added again.
---
---There are no tombstones. Instead, a version vector records which dots a replica has ever seen.
---Suppose that only one of two merging states has a dot. If the other state's vector covers that
---dot, the dot was removed there; otherwise it is new. So a state holds only the current elements,
---and one number for each replica.
---
---A node becomes a new replica at each start, even with hearsay.durable, because its disk may be an
---old copy. So each restart that is followed by an add permanently adds about 20 bytes to the
---state.
---
---Source: A. Bieniusa, M. Zawirski, N. Preguica, M. Shapiro, C. Baquero, V. Balegas, S. Duarte, An
---Optimized Conflict-free Replicated Set, INRIA 8083, 2012. For n elements `add`, `remove` and
---`has` are O(1), `merge` is O(n), and `state` sorts: O(n log(n)).
---@class hearsay.crdt.or_set
local or_set = {}

---Makes an empty set.
---@param ... nil no arguments are allowed; pass an initial state to `merge`
---@return hearsay.crdt.or_set.ORSet
function or_set.new(...) end

---@class hearsay.crdt.or_set.ORSet
local a_or_set = {}

---Adds a copy of an element. If the set has it already, the add still wins over concurrent
---removes.
---@param ... any the element: any JSON value, where 1, 1.0 and "1" are different. Before init and in plain Lua, the name of the writing replica comes first
---@return boolean? # whether it is new
---@return hearsay.errors.err? # abort if this replica's count of adds would overflow 64 bits
function a_or_set:add(...) end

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
