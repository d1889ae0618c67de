---@meta hearsay.crdt.lww_register
-- Written by `make docs`.

---A register that holds one value, where the last write wins. hearsay.crdt describes what all
---types have in common.
---
---    local name = lww_register.new()
---    name:set("Ada")
---    name:value()                 -- "Ada"
---
---Each write gets a Lamport stamp, [time, replica], that is greater than the stamp of the value it
---replaces. Replicas keep the value with the greatest stamp. So one of two concurrent writes is
---lost, and all replicas lose the same one; use an or_set if both matter. A node that restarts
---without a disk has no value until a peer's state arrives, so an older value may win over a write
---that it makes before then. All calls are O(1).
---@class hearsay.crdt.lww_register
local lww_register = {}

---Makes a register without a value.
---@param ... nil no arguments are allowed; pass an initial state to `merge`
---@return hearsay.crdt.lww_register.Register
function lww_register.new(...) end

---@class hearsay.crdt.lww_register.Register
local a_register = {}

---Writes a value, which replaces every value that this replica has seen.
---@param ... any the value: any JSON value, including json.null. It may be preceded by the name of the writing replica
function a_register:set(...) end

---Returns the value.
---@return any # nil if there is none
function a_register:value() end

---Returns the value with its stamp.
---@return table # `{value, stamp}`; empty if there is no value
function a_register:state() end

---Adopts the value in another replica's state, if its stamp is later.
---@param state table
---@return boolean? # whether the value was adopted; nil on an error, which changes nothing
---@return hearsay.errors.err? # malformed_request
function a_register:merge(state) end

---Calls a function after each change of the value. hearsay.crdt says how callbacks run.
---@param fn fun(value: any, old: any)
function a_register:on_change(fn) end

return lww_register
