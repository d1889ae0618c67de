--- Lists of NATS servers, such as `nats://me:secret@a:4222,nats://b:4222`.
-- @module sim.base.urls

local urls = {}

--- Splits a comma-separated list of server URLs.
---@param list string
---@return string[]? urls
---@return string? why # an error message. It never quotes the list, which may hold a password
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

--- Removes user names, passwords and tokens from a list of URLs: `nats://me:secret@a:4222` becomes
--- `nats://a:4222`. The list may be followed by a cluster's name, which is kept.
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
