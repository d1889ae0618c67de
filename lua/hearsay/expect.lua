--- Checks of arguments that a function would otherwise ignore. Each raises at the line that called
--- that function.

local json = require "hearsay.json"

local expect = {}

---@param where string the function
---@param what string
---@param got any
local function fail(where, what, got)
  local shown = type(got) == "string" and ("%q"):format(got) or type(got)
  error(("%s: expected %s, got %s"):format(where, what, shown), 4)
end

---@param where string
---@param is_right any
---@param what string
---@param got any
function expect.that(where, is_right, what, got)
  if not is_right then
    fail(where, what, got)
  end
end

--- Whether a value is a list, as far as its first item shows. A set of hearsay.seen is one. O(1).
---@param value any
---@return boolean
function expect.is_list(value)
  return json.is_array(value) or type(value) == "table" and (value[1] ~= nil or next(value) == nil)
end

--- For a constructor that takes no first state. It may be called with a colon.
---@param where string
---@param module table
---@param got any
function expect.nothing(where, module, got)
  if got ~= nil and got ~= module then
    fail(where, "no argument, since it starts empty", got)
  end
end

return expect
