--- Lists the values that the services have in a backup. live.bucket describes their names.

local json = require "hearsay.json"

local services = {}

---@param digits string
---@return string
local function from_hex(digits)
  return string.char(tonumber(digits, 16))
end

-- Returns the key and the value, each as JSON.
---@param rest string the name in the bucket, without the service
---@param text string
---@return string key
---@return string value
local function split(rest, text)
  if rest:find("^long%.") then
    return text:match("^([^\n]*)\n(.*)$")
  end
  return (rest:gsub("%x%x", from_hex)), text
end

--- Prints the latest value of each key.
---@param archive sim.data.Archive
---@param emitter fun(object: string): sim.data.Emit? returns nil for a service that is not wanted
function services.print(archive, emitter)
  local counts = {} -- how many lines each name has yet to get
  for name in archive:values() do
    counts[name] = (counts[name] or 0) + 1
  end
  for name, text in archive:values() do
    local service, rest = name:match("^([^.]*)%.(.*)$")
    counts[name] = counts[name] - 1
    local emit = counts[name] == 0 and emitter(service)
    if emit then
      local key, value = split(rest, text --[[@as string]])
      emit("service", "key", json.decode(key, false, true), "value",
        (json.decode(value, false, true)))
    end
  end
end

return services
