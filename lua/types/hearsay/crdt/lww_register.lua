---@meta hearsay.crdt.lww_register
-- Written by `make docs`.

---A register that holds one value, where the last write wins. hearsay.crdt describes what all
---types have in common.
---
---    local durable = require "hearsay.durable"
---    local lww_register = require "hearsay.crdt.lww_register"
---    local node = require "hearsay"
---
---    local name = durable.keep("name", lww_register.new())
---    require("hearsay.crdt.gossip").start(name)
---
---    node.on("rename", { name = "string" }, function(msg)
---      name:set(msg.body.name)
---      return { type = "rename_ok", name = name:value() }
---    end)
---
---Each write gets a stamp, [time, replica], and replicas keep the value with the greatest stamp.
---The time comes from the node's wall clock, and always exceeds the time of the value that the
---write replaces. So a write wins over every write that its replica has seen. Between writes that
---have not seen each other, also across a restart, the later one by the writers' wall clocks wins.
---The other write is lost; use an or_set if both matter. Before init and in plain Lua, the time
---only counts the writes.
---
---A default that a node writes when it starts would be the latest write. Apply a default when you
---read instead, as in `name:value() or "nobody"`. The cost of a call grows only with the value.
---@class hearsay.crdt.lww_register
local lww_register = {}

---Makes a register without a value.
---@return hearsay.crdt.lww_register.Register
function lww_register.new() end

---@class hearsay.crdt.lww_register.Register
local a_register = {}

---Writes a copy of a value, which replaces every value that this replica has seen.
---@param replica? string only before init and in plain Lua
---@param value any any JSON value, including json.null
---@overload fun(self: hearsay.crdt.lww_register.Register, value: any)
function a_register:set(replica, value) end

---Returns a copy of the value.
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
