--- Warns about arguments that a library function would ignore or misinterpret. These are warnings
--- and not errors, because earlier releases accepted such calls, and some of them worked. Each line
--- of the script gets at most one warning. Finding the calling line is slow, so only the first few
--- calls with the same mistake are examined.

local json = require "hearsay.json"

local MAX_LOOKS <const> = 10

local expect = {}

local has_warned = {}
-- How often we have looked up the caller's line, for each function and expectation.
local looks = {} ---@type table<string, table<string, integer?>?>

---@param where string the name of the function that was called
---@param what string
---@param got any
local function say(where, what, got)
  local counts, place = looks[where] or {}, require("hearsay.internal.misuse").caller()
  looks[where], counts[what] = counts, (counts[what] or 0) + 1
  if has_warned[place or where] then
    return
  end
  has_warned[place or where] = true
  local shown = type(got) == "string" and ("%q"):format(got) or type(got)
  local text = ("hearsay: warning %s%s: expected %s, got %s")
    :format(place and place .. ": " or "", where, what, shown)
  local node = package.loaded["hearsay.core"]
  if node then
    node.log(text)
  else
    io.stderr:write(text, "\n")
  end
end

--- Unless `is_right` is true, logs the warning "WHERE: expected WHAT, got GOT".
---@param where string
---@param is_right any
---@param what string
---@param got any
function expect.that(where, is_right, what, got)
  if not is_right and not (looks[where] and looks[where][what] == MAX_LOOKS) then
    pcall(say, where, what, got) -- a failed warning, as at the memory limit, must not fail the call
  end
end

--- Whether a value looks like a list, judged in O(1) by its first item. A set of hearsay.seen
--- counts as a list.
---@param value any
---@return boolean
function expect.is_list(value)
  return json.is_array(value) or type(value) == "table" and (value[1] ~= nil or next(value) == nil)
end

--- Warns if a method was called with a dot instead of a colon. That mistake shifts the arguments by
--- one. Use this check in methods that would otherwise return a confusing error about a missing
--- argument.
---@param self any
---@param method string
function expect.object(self, method)
  if type(self) ~= "table" or getmetatable(self) == nil then
    expect.that(method, false, "its object, so call it with a colon", self)
  end
end

--- Warns if a constructor that takes no initial state was given an argument. The module itself is
--- allowed, since the constructor may be called with a colon.
---@param where string
---@param module table
---@param got any
function expect.nothing(where, module, got)
  if got ~= nil and got ~= module then
    expect.that(where, false, "no argument, since it starts empty", got)
  end
end

return expect
