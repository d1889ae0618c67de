--- Refuses values that are nested too deeply to be passed on.
--
-- A message may be nested at most 128 levels deep. A client's value can fit in its request, but be
-- too deep for the message or record in which a node wraps it. A node that accepted such a value
-- would retry it forever, and all later values would wait behind it. So gossip, sets, kafka and
-- transactions check each value before they change any state.
-- @module hearsay.nesting

local codes = require "hearsay.codes"

local nesting = {}

local LEVELS = 124 -- the library's messages wrap a value in up to four levels

---@param value any
---@param levels integer
---@return boolean
local function fits(value, levels)
  if type(value) ~= "table" then
    return true
  elseif levels == 0 then
    return false
  end
  for _, inner in next, value do
    if not fits(inner, levels - 1) then
      return false
    end
  end
  return true
end

--- Raises error 12 (malformed-request) if a value is nested more than 124 levels deep. In a
--- handler, that error becomes the reply.
---@param value any
---@param extra? integer additional levels to allow, if the value is itself a wrapper
function nesting.check(value, extra)
  if type(value) == "table" and not fits(value, LEVELS + (extra or 0)) then
    error(codes.make("malformed_request",
      ("a value may be nested %d deep at most, or it cannot be passed on"):format(LEVELS)), 0)
  end
end

return nesting
