---@meta hearsay.crdt.lww_register
-- Written by `make docs`.

---One value, of which the last write wins. hearsay.crdt describes what all types have in common.
---
---    local name = lww_register.new()
---    name:set("Ada")
---    name:value()                 -- "Ada"
---
---A write gets a Lamport stamp, [time, replica], that is greater than that of the value which it
---replaces. Replicas keep the value with the greatest stamp. Of two concurrent writes one is lost,
---the same one everywhere; use an or_set if both matter. A restarted node without a disk has seen
---no value until a peer's state arrives, so an older value may beat its write. All calls are O(1).
---@class hearsay.crdt.lww_register
local lww_register = {}

---Makes a register without a value.
---@param ... nil it starts empty; give a first state to `merge`
---@return hearsay.crdt.lww_register.Register
function lww_register.new(...) end

---@class hearsay.crdt.lww_register.Register
local a_register = {}

---Writes a value, which replaces all that this replica has seen.
---@param ... any the value, which is any JSON value, also json.null. The name of a replica may come first
function a_register:set(...) end

---Returns the value.
---@return any # nil if there is none
function a_register:value() end

---Returns the value with its stamp.
---@return table # `{value, stamp}`; empty if there is no value
function a_register:state() end

---Takes the value of another replica, if it is later.
---@param state table
---@return boolean? # whether it was later; or nil, and nothing is changed
---@return hearsay.errors.err? # malformed_request
function a_register:merge(state) end

---Calls a function after each change of the value. hearsay.crdt says how callbacks run.
---@param fn fun(value: any, old: any)
function a_register:on_change(fn) end

return lww_register
