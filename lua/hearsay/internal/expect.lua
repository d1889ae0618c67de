--- Refuses arguments that a library function would otherwise ignore or misinterpret. Each error
--- names the line of the script that made the call.

local json = require "hearsay.json"

local expect = {}

local host = package.loaded["hearsay.host"] -- plain Lua has none

--- Returns a true value if a string is valid UTF-8.
---@type fun(text: string): any
expect.is_utf8 = host and host.is_utf8 or utf8.len

---@param text string
local function raise(text)
  require("hearsay.internal.misuse").raise(text)
end

--- Unless `is_right` is true, raises the error "WHERE: expected WHAT, got GOT".
---@param where string the name of the function that was called
---@param is_right any
---@param what string
---@param got any
---@param advice? string a sentence that says what to write instead
function expect.that(where, is_right, what, got, advice)
  if not is_right then
    local shown = type(got) == "string" and require("hearsay.brief")(got) or type(got)
    raise(("%s: expected %s, got %s%s"):format(where, what, shown,
      advice and ". " .. advice or ""))
  end
end

--- Raises an error if the node has got `init`. Use this check in functions that register work for
--- that message, which would never run.
---@param where string
function expect.main_part(where)
  local node = package.loaded.hearsay
  if node and rawget(node, "id") then
    raise(where .. ": expected a call in the script's main part, since a call after init would "
      .. "have no effect")
  end
end

--- Raises an error if no message or snapshot could hold a value that is not a table. An object that
--- keeps such a value without encoding it would fail much later, and far from the cause.
---@param where string
---@param what string the value's role, such as "a key"
---@param value any
function expect.encodable(where, what, value)
  local kind = type(value)
  if kind == "string" then
    if not expect.is_utf8(value) then
      raise(("%s: expected %s in UTF-8, got other bytes. string.sub can cut a character in two; "
        .. "utf8.offset finds where one begins"):format(where, what))
    end
  elseif kind == "function" or kind == "thread" or kind == "number" and value - value ~= 0 then
    raise(("%s: expected %s that JSON can hold, got %s"):format(where, what,
      kind == "number" and value or kind))
  end
end

--- Whether a value looks like a list, judged in O(1) by its first item. A set of hearsay.seen
--- counts as a list.
---@param value any
---@return boolean
function expect.is_list(value)
  return json.is_array(value) or type(value) == "table" and (value[1] ~= nil or next(value) == nil)
end

--- Raises an error if a method was called with a dot instead of a colon. That mistake shifts the
--- arguments by one. Use this check in methods that would otherwise return a confusing error about
--- a missing argument.
---@param self any
---@param method string
function expect.object(self, method)
  if type(self) ~= "table" or getmetatable(self) == nil then
    expect.that(method, false, "its object, so call it with a colon", self)
  end
end

return expect
