--- Lists of NATS servers, such as `nats://me:secret@a:4222,nats://b:4222`.
-- @module sim.base.urls

local urls = {}

--- Splits a list at its commas.
---@param list string
---@return string[]? urls
---@return string? why an error message, which never quotes the list, since that may hold a password
function urls.split(list)
  local found = {}
  for url in list:gmatch("[^,%s][^,]*") do
    local port = url:match("[^@]*$"):gsub("^%a+://", ""):gsub("^%[.*%]", ""):match(":([^/]*)")
    if port and not port:find("^%d*%s*$") then
      return nil, "expected a number as the port; a password cannot have a comma"
    end
    found[#found + 1] = url
  end
  return found[1] and found, not found[1] and "expected a URL" or nil
end

--- Returns the list without user names, passwords and tokens. A cluster's name may follow it.
---@param list string
---@return string
function urls.hide(list)
  local pieces = {}
  -- Split only before a scheme, since text after any other comma may be the rest of a password.
  for piece in (list:gsub(",(%s*%a+://)", "\0%1") .. "\0"):gmatch("([^\0]*)\0") do
    local scheme, rest = piece:match("^(%s*%a+://)(.*)$")
    pieces[#pieces + 1] = (scheme or "") .. (rest or piece):match("[^@]*$")
  end
  return table.concat(pieces, ",")
end

return urls
