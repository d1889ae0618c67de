--- Copies JSON values, so that the library never shares a table with a script. The copies go
--- through the JSON codec, so each is exactly the value that another node would receive. Strings,
--- numbers, booleans and json.null cannot change, so they are not copied.

local json = require "hearsay.json"

local copies = {}

local type = type

--- A value in a form that nobody else can change. It is either the value itself, or a table whose
--- only item is the value's JSON text.
---@alias hearsay.internal.copies.Frozen any

--- Returns the form in which an object keeps a value. Raises if a table is not JSON.
---@param value any
---@return hearsay.internal.copies.Frozen
function copies.freeze(value)
  local kind = type(value)
  if kind == "table" or kind == "userdata" and value ~= json.null then
    return { json.encode(value) }
  end
  return value
end

--- Returns a new copy of the value that was given to `freeze`.
---@param frozen hearsay.internal.copies.Frozen
---@return any
function copies.thaw(frozen)
  if type(frozen) == "table" then
    return (json.decode(frozen[1], false, true))
  end
  return frozen
end

--- Estimates the length of a value as JSON, in O(1).
---@param frozen hearsay.internal.copies.Frozen
---@return integer
function copies.size(frozen)
  local kind = type(frozen)
  return kind == "table" and #frozen[1] or kind == "string" and #frozen + 2 or 6
end

--- Returns a copy of a value. Raises if a table is not JSON.
---@param value any
---@return any
function copies.of(value)
  return copies.thaw(copies.freeze(value))
end

return copies
