--- Reads the arguments of a change of a counter, an or_set or a register.
---
--- A running node names its replicas itself, so there a change takes only its value. Before init
--- and in plain Lua there is no such name, and the caller gives one as the first argument.

local codes = require "hearsay.codes"
local expect = require "hearsay.internal.expect"
local malformed = require "hearsay.malformed"
local replica = require "hearsay.crdt.replica"

local math_type, type = math.type, type

local arguments = {}

local is_in_node = false -- remembers replica.is_in_node, so that the usual change needs no call

-- Reads `[name,] value`. In a running node it refuses a second argument, even a number. The first
-- may be meant as a key, as in `likes:add(7, 1)`, and ignoring either would lose data.
---@param where string the method's name, for errors
---@param what string how errors call the value, such as "an element"
---@param object any the method's `self`
---@param first any
---@param second any
---@return string? name nil if the library must choose it
---@return any value
local function read(where, what, object, first, second)
  expect.object(object, where)
  is_in_node = replica.is_in_node()
  if not is_in_node then
    expect.that(where, type(first) == "string" and second ~= nil, "a replica's id, a string, and "
      .. what, first, "Only after init may a node leave out the id")
    return first, second
  elseif second ~= nil then
    require("hearsay.internal.misuse").raise(("%s: expected only %s, got two arguments. After init "
      .. "the node names its replica, so leave the name out. Only hearsay.crdt.map takes a key or "
      .. "a ttl"):format(where, what))
  end
  return nil, first
end

--- Reads `[name,] value` for a method that takes any JSON value.
---@param where string the method's name, for errors
---@param what string how errors call the value, such as "an element"
---@param object any the method's `self`
---@param first any
---@param second any
---@return string? name nil if the library must choose it
---@return any value
function arguments.name_and_value(where, what, object, first, second)
  if is_in_node and first ~= nil and second == nil then
    return nil, first
  end
  local name, value = read(where, what, object, first, second)
  expect.that(where, value ~= nil, what, value)
  return name, value
end

--- Reads `[name,] delta` for a counter's `add`. A delta that is no integer may come from a client,
--- so it raises error 12, which becomes the reply.
---@param where string the method's name, for errors
---@param object any the method's `self`
---@param first any
---@param second any
---@return string? name nil if the library must choose it
---@return integer delta
function arguments.name_and_delta(where, object, first, second)
  if is_in_node and second == nil and math_type(first) == "integer" then
    return nil, first
  end
  local name, delta = read(where, "a delta", object, first, second)
  if math_type(delta) ~= "integer" then
    codes.refuse(select(2, malformed("add", "a delta, an integer", delta)))
  end
  return name, delta
end

return arguments
