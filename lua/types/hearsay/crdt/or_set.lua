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
---There are no tombstones. A version vector says which dots a replica has ever seen. If a dot is in
---one state only, it is new if the other vector has not got that far, and removed if it has. So a
---state has the present elements, and one number for each replica.
---
---A node is a new replica at each start, also with hearsay.durable: its disk may be an old copy.
---So each restart that is followed by an add makes the state about 20 bytes longer, for good.
---
---Source: A. Bieniusa, M. Zawirski, N. Preguica, M. Shapiro, C. Baquero, V. Balegas, S. Duarte, An
---Optimized Conflict-free Replicated Set, INRIA 8083, 2012. For n elements `add`, `remove` and
---`has` are O(1), `merge` is O(n), and `state` sorts: O(n log(n)).
---@class hearsay.crdt.or_set
local or_set = {}

---Makes an empty set.
---@param ... nil it starts empty; give a first state to `merge`
---@return hearsay.crdt.or_set.ORSet
function or_set.new(...) end

---@class hearsay.crdt.or_set.ORSet
local a_or_set = {}

---Adds an element. If the set has it already, the add still wins over concurrent removes.
---@param ... any the element, which is any JSON value; 1, 1.0 and "1" are different. The name of a replica may come first. node.id there stands for the node's current replica name
---@return boolean? # whether it is new
---@return hearsay.errors.err? # abort if the numbers of this replica do not fit 64 bits
function a_or_set:add(...) end

---Removes an element, with all adds of it that this replica has seen.
---@param element any
---@return boolean # whether the set had it
function a_or_set:remove(element) end

---Whether the set has an element.
---@param element any
---@return boolean
function a_or_set:has(element) end

---Returns the elements, in the order of their JSON texts.
---@return any[]
function a_or_set:value() end

---Returns the elements with their dots.
---@return table # `seen`, the state of a version vector, and `entries`, an array of [element, {replica: number}]
function a_or_set:state() end

---Takes the adds and removes of another replica.
---@param state table
---@return boolean? # whether the state has changed; or nil, and nothing is changed
---@return hearsay.errors.err? # malformed_request
function a_or_set:merge(state) end

---Calls a function for each element that comes or goes. hearsay.crdt says how callbacks run.
---@param fn fun(element: any, is_present: boolean)
function a_or_set:on_change(fn) end

return or_set
