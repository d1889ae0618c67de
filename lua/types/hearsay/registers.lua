---@meta hearsay.registers
-- Written by `make docs`.

---Registers that nodes merge: of two writes to a key, all nodes keep the later one.
---
---    local durable = require "hearsay.durable"
---    local node = require "hearsay"
---    local registers = require "hearsay.registers"
---
---    local values = durable.keep("values", registers.new())
---
---    node.on("move", { x = "integer", y = "integer" }, function(msg)
---      local unit = values:write({ { "x", msg.body.x }, { "y", msg.body.y } })
---      for _, peer in ipairs(node.peers) do node.send(peer, { type = "unit", unit = unit }) end
---      return { type = "move_ok" }
---    end)
---
---    node.on("unit", function(msg) values:merge(msg.body.unit) end)
---
---A unit is a list of writes `[key, value, stamp]`. All writes of a step get the same Lamport
---stamp, so nodes keep or replace them alike. The later write has the greater stamp; see
---hearsay.clock.lamport. Units can be merged in any order and any number of times: nodes that have
---merged the same ones have the same values. `merge` does not wait, so nobody reads half a unit.
---
---Each object stamps its writes with its own name, which is new at each start of the node. Before a
---write, it moves its Lamport clock, the field `clock`, up to the wall clock. So of two writes that
---have not seen each other, also across a restart, the later one by the writers' wall clocks wins.
---The object keeps copies of the values, and returns copies.
---@class hearsay.registers
local registers = {}

---Makes an empty set of registers.
---@return hearsay.registers.Registers
function registers.new() end

---@class hearsay.registers.Registers
local a_registers = {}

---Returns the value of a key.
---@param key integer|string
---@return any # the value, or nil
function a_registers:get(key) end

---Writes some keys in one step. The node must have its id, so call it in a handler.
---@param changes table[] each key once
---@return table # for other nodes to merge
function a_registers:write(changes) end

---Merges a unit of another node.
---
---Raises error malformed_request when it is not a unit; then no value has changed
---@param unit table
---@return table # the writes that are new here and later than those that were here
function a_registers:merge(unit) end

---Returns the latest write of each key.
---@return table
function a_registers:all() end

return registers
