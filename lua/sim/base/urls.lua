--- Lists of NATS servers, such as `nats://me:secret@a:4222,nats://b:4222`.
-- @module sim.base.urls

local urls = {}

---@class sim.UrlGroup a URL, and the URLs without a scheme that follow it
---@field scheme string such as "nats://", or ""
---@field login string such as "me:secret@", or ""
---@field hosts string the hosts and their ports, separated by commas

-- A password may have any character. So only a comma before a scheme is sure to end a URL, and the
-- login reaches up to the last @ before that comma.
---@param list string
---@return sim.UrlGroup[]
local function groups_of(list)
  local groups = {}
  for piece in (list:gsub(",(%s*%a[%w+]*://)", "\0%1") .. "\0"):gmatch("([^\0]*)\0") do
    local scheme = piece:match("^%s*%a[%w+]*://") or ""
    local rest = piece:sub(#scheme + 1)
    local login = rest:match("^.*@") or ""
    table.insert(groups, { scheme = scheme, login = login, hosts = rest:sub(#login + 1) })
  end
  return groups
end

--- Splits a comma-separated list of server URLs.
---@param list string
---@return string[]? urls
---@return string? why # an error message. It never quotes the list, which may hold a password
function urls.split(list)
  local found = {}
  for _, group in ipairs(groups_of(list)) do
    local start = (group.scheme .. group.login):gsub("^%s+", "")
    for host in group.hosts:gmatch("[^,%s][^,]*") do
      local port = host:gsub("^%[.*%]", ""):match(":([^/]*)")
      if port and not port:find("^%d*%s*$") then
        return nil, "expected a number as the port"
      end
      table.insert(found, start .. host)
      start = ""
    end
  end
  return found[1] and found, not found[1] and "expected a URL" or nil
end

--- Removes user names, passwords and tokens from a list of URLs: `nats://me:secret@a:4222` becomes
--- `nats://a:4222`. The list may be followed by a cluster's name, which is kept. The result has
--- `***` in place of a port that is no number, since that may be a password without its @.
---@param list string
---@return string
function urls.hide(list)
  local pieces = {}
  for i, group in ipairs(groups_of(list)) do
    local hosts = group.hosts
    if hosts:find(":") and not urls.split(hosts) then
      hosts = hosts:gsub(":.*", ":***")
    end
    pieces[i] = group.scheme .. hosts
  end
  return table.concat(pieces, ",")
end

--- Refuses a list from a command line if it has a login. A kind of option, see sim.base.kinds.
---@param list string
---@return string? list
---@return string? why
function urls.without_login(list)
  if list:find("@", 1, true) then
    return nil, "other users can read a command line, so put a URL with a login into NATS_URL"
  end
  return list
end

return urls
