--- Checks of arguments that a function may ignore or misread. Earlier releases took such calls, and
--- some gave the right result. So a check only warns, once for each line of the script.

local json = require "hearsay.json"

local expect = {}

local getinfo = package.loaded.debug.getinfo -- a script may have a global `debug` of its own
local has_warned = {}

---@return string? # the innermost line outside the library
local function caller()
  for level = 3, math.huge do
    local at = getinfo(level, "Sl")
    if not at then
      return nil
    elseif at.currentline > 0
      and (not at.source:find("lua/hearsay/") or at.source:find("_spec%.lua$")) then
      return ("%s:%d: "):format(at.short_src, at.currentline)
    end
  end
end

---@param where string the function
---@param what string
---@param got any
local function say(where, what, got)
  local place = caller()
  if has_warned[place or where] then
    return
  end
  has_warned[place or where] = true
  local shown = type(got) == "string" and ("%q"):format(got) or type(got)
  local text = ("hearsay: warning %s%s: expected %s, got %s")
    :format(place or "", where, what, shown)
  local node = package.loaded["hearsay.core"]
  if node then
    node.log(text)
  else
    io.stderr:write(text, "\n")
  end
end

-- A warning that fails, as at the memory limit, must not fail the call.
local function warn(...)
  pcall(say, ...)
end

---@param where string
---@param is_right any
---@param what string
---@param got any
function expect.that(where, is_right, what, got)
  if not is_right then
    warn(where, what, got)
  end
end

--- Whether a value is a list, as far as its first item shows. A set of hearsay.seen is one. O(1).
---@param value any
---@return boolean
function expect.is_list(value)
  return json.is_array(value) or type(value) == "table" and (value[1] ~= nil or next(value) == nil)
end

--- Warns if a method has got no object, as after a dot in place of a colon. That also shifts its
--- arguments, so call this where a method would only return an error for a missing one.
---@param self any
---@param method string
function expect.object(self, method)
  if type(self) ~= "table" or getmetatable(self) == nil then
    warn(method, "its object, so call it with a colon", self)
  end
end

--- For a constructor that takes no first state. It may be called with a colon.
---@param where string
---@param module table
---@param got any
function expect.nothing(where, module, got)
  if got ~= nil and got ~= module then
    warn(where, "no argument, since it starts empty", got)
  end
end

return expect
