--- A register that holds one value, where the last write wins. hearsay.crdt describes what all
--- types have in common.
--
--     local durable = require "hearsay.durable"
--     local lww_register = require "hearsay.crdt.lww_register"
--     local node = require "hearsay"
--
--     local name = durable.keep("name", lww_register.new())
--     require("hearsay.crdt.gossip").start(name)
--
--     node.on("rename", { name = "string" }, function(msg)
--       name:set(msg.body.name)
--       return { type = "rename_ok", name = name:value() }
--     end)
--
-- Each write gets a stamp, [time, replica], and replicas keep the value with the greatest stamp.
-- The time comes from the node's wall clock, and always exceeds the time of the value that the
-- write replaces. So a write wins over every write that its replica has seen. Between writes that
-- have not seen each other, also across a restart, the later one by the writers' wall clocks wins.
-- The other write is lost; use an or_set if both matter. Before init and in plain Lua, the time
-- only counts the writes.
--
-- A default that a node writes when it starts would be the latest write. Apply a default when you
-- read instead, as in `name:value() or "nobody"`. The cost of a call grows only with the value.
-- @module hearsay.crdt.lww_register

local arguments = require "hearsay.crdt.arguments"
local changes = require "hearsay.crdt.changes"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local lamport = require "hearsay.clock.lamport"
local malformed = require "hearsay.malformed"
local names = require "hearsay.crdt.names"
local registry = require "hearsay.durable.registry"
local table_use = require "hearsay.internal.table_use"
local undo = require "hearsay.internal.undo"
local write_time = require "hearsay.crdt.write_time"

---@class hearsay.crdt.lww_register.Register
---@field content string? the value as JSON
---@field stamp table?
---@field ["hearsay.changes"] hearsay.crdt.changes.Changes?
local Register = { __name = "hearsay.lww_register" }
Register.__index = Register

local lww_register = {}

--- Makes a register without a value.
---@return hearsay.crdt.lww_register.Register
function lww_register.new()
  return registry.note_new(setmetatable({}, Register))
end

---@param text string
---@return any
local function decode(text)
  return (json.decode(text, false, true))
end

---@param value any
---@param stamp table
---@return boolean # whether the stamp is later than ours, so that the value has replaced ours
function Register:take(value, stamp)
  local order = self.stamp and lamport.compare(stamp, self.stamp) or 1
  if order < 0 then
    return false
  end
  local text, old = json.encode(value, true), self.content or nil
  -- Two different writes have equal stamps only if two replicas used the same name. In that case we
  -- break the tie by comparing the values, so that all replicas choose the same value.
  if order == 0 and text <= old then
    return false
  end
  undo.note(self, "content")
  undo.note(self, "stamp")
  self.content, self.stamp = text, { stamp[1], stamp[2] }
  if self["hearsay.changes"] then
    self["hearsay.changes"]:report(text, old)
  end
  return true
end

--- Writes a copy of a value, which replaces every value that this replica has seen.
---@param replica? string only before init and in plain Lua
---@param value any any JSON value, including json.null
function Register:set(replica, value)
  local id
  id, value = arguments.name_and_value("lww_register.set", "a value", self, replica, value)
  id = id or names.reserved(self)
  intake.check_depth(value)
  intake.check_memory(value)
  registry.note_change(self)
  local time = self.stamp and self.stamp[1] or 0
  self:take(value, { math.max(time + 1, write_time()), id })
end

--- Returns a copy of the value.
---@return any # nil if there is none
function Register:value()
  if not self.content then
    return nil
  end
  return (json.decode(self.content, false, true))
end

--- Returns the value with its stamp.
---@return table # `{value, stamp}`; empty if there is no value
function Register:state()
  if not self.stamp then
    return {}
  end
  return { value = decode(self.content), stamp = json.array({ self.stamp[1], self.stamp[2] }) }
end

--- Adopts the value in another replica's state, if its stamp is later.
---@param state table
---@return boolean? # whether the value was adopted; nil on an error, which changes nothing
---@return hearsay.errors.err? # malformed_request
function Register:merge(state)
  registry.note_change(self)
  if type(state) ~= "table" or json.is_array(state)
    or (state.value == nil) ~= (state.stamp == nil) or state.stamp == nil and next(state) then
    expect.object(self, "merge")
    return malformed("lww_register", "an object with a value and a stamp, or without both", state)
  elseif state.stamp == nil then
    return false
  end
  local stamp, err = lamport.check(state.stamp)
  if not stamp then
    return nil, err
  end
  return self:take(state.value, stamp)
end

--- Calls a function after each change of the value. hearsay.crdt says how callbacks run.
---@param fn fun(value: any, old: any)
function Register:on_change(fn)
  self["hearsay.changes"] = changes.listen(self["hearsay.changes"], fn, function(_, new, old)
    return decode(new), old and decode(old)
  end)
end

-- Tells hearsay.durable how to store the register.
Register["hearsay.form"] = function(self, shelf)
  return require("hearsay.durable.state")(self, shelf)
end

table_use.restrict(Register, { "content", "stamp", "hearsay.changes" })

return lww_register
