--- A register that holds one value, where the last write wins. hearsay.crdt describes what all
--- types have in common.
--
--     local name = lww_register.new()
--     name:set("Ada")
--     name:value()                 -- "Ada"
--
-- Each write gets a Lamport stamp, [time, replica], that is greater than the stamp of the value it
-- replaces. Replicas keep the value with the greatest stamp. So one of two concurrent writes is
-- lost, and all replicas lose the same one; use an or_set if both matter. A node that restarts
-- without a disk has no value until a peer's state arrives, so an older value may win over a write
-- that it makes before then. All calls are O(1).
-- @module hearsay.crdt.lww_register

local changes = require "hearsay.crdt.changes"
local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local lamport = require "hearsay.clock.lamport"
local malformed = require "hearsay.malformed"
local replica = require "hearsay.crdt.replica"

---@class hearsay.crdt.lww_register.Register
---@field content any
---@field stamp table?
---@field ["hearsay.changes"] hearsay.crdt.changes.Changes?
local Register = { __name = "hearsay.lww_register" }
Register.__index = Register

local lww_register = {}

-- The name of the field that caches the register's value as JSON. The field is set only if the
-- register has callbacks.
local TEXT <const> = "hearsay.text"

--- Makes a register without a value.
---@param ... nil no arguments are allowed; pass an initial state to `merge`
---@return hearsay.crdt.lww_register.Register
function lww_register.new(...)
  expect.nothing("lww_register.new", lww_register, ...)
  return setmetatable({}, Register)
end

---@param value any
---@param stamp table
---@return boolean # whether the stamp is later than ours, so that the value has replaced ours
function Register:take(value, stamp)
  local order = self.stamp and lamport.compare(stamp, self.stamp) or 1
  -- Two different writes have equal stamps only if two replicas used the same name. In that case we
  -- break the tie by comparing the values, so that all replicas choose the same value.
  local is_later = order > 0
    or order == 0 and json.encode(value, true) > json.encode(self.content, true)
  if is_later then
    local old, text = self[TEXT], self["hearsay.changes"] and json.encode(value, true)
    self.content, self.stamp, self[TEXT] = value, stamp, text
    if self["hearsay.changes"] then
      self["hearsay.changes"]:report(text, old)
    end
  end
  return is_later
end

--- Writes a value, which replaces every value that this replica has seen.
---@param ... any the value: any JSON value, including json.null. It may be preceded by the name of
---  the writing replica
function Register:set(...)
  local id, value = ...
  if value == nil then
    id, value = replica.arguments(self, select("#", ...), id)
  end
  if type(id) ~= "string" or value == nil then
    error("lww_register.set: expected a replica's id, a string, and a value. After init, a node "
      .. "may leave out the id", 2)
  end
  replica.note_change(self)
  local time = self.stamp and self.stamp[1] or 0
  self:take(value, json.array({ time + 1, id }))
end

--- Returns the value.
---@return any # nil if there is none
function Register:value()
  return self.content
end

--- Returns the value with its stamp.
---@return table # `{value, stamp}`; empty if there is no value
function Register:state()
  return { value = self.content, stamp = self.stamp }
end

--- Adopts the value in another replica's state, if its stamp is later.
---@param state table
---@return boolean? # whether the value was adopted; nil on an error, which changes nothing
---@return hearsay.errors.err? # malformed_request
function Register:merge(state)
  if type(state) ~= "table" or json.is_array(state)
    or (state.value == nil) ~= (state.stamp == nil) then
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
    return json.decode(new, false, true), old and (json.decode(old, false, true))
  end)
  self[TEXT] = self.stamp and json.encode(self.content, true)
end

return lww_register
