--- Lists the contents of logs of hearsay.log.

local json = require "hearsay.json"

local BATCH_BYTES = 256 << 10

--- Prints one line. After the line's kind come the names and values of its fields, in turn. A field
--- whose value is nil is left out.
---@alias sim.data.Emit fun(kind: string, ...: any)

local logs = {}

--- Returns an iterator over the offsets and values of a key. It reads them in batches.
---@param log hearsay.log.log
---@param key string
---@return fun(): integer?, any
function logs.entries(log, key)
  local batch, place, from = {}, 0, 0
  return function()
    place = place + 1
    if not batch[place] then
      batch, place = log:entries(key, from, nil, nil, BATCH_BYTES), 1
    end
    local entry = batch[place]
    if not entry then
      return nil
    end
    from = entry[1] + 1
    return entry[1], entry[2]
  end
end

-- Release 0.18.0 took any bytes as a key, and JSON has no such string.
---@param key string
---@return string|integer[]
local function printable(key)
  return utf8.len(key) and key or json.array({ key:byte(1, -1) })
end

--- Prints the entries and the committed offset of each key.
---@param log hearsay.log.log
---@param emit sim.data.Emit
function logs.print(log, emit)
  for _, key in ipairs(log:keys()) do
    local name = printable(key)
    for offset, value in logs.entries(log, key) do
      emit("log", "key", name, "offset", offset, "value", value)
    end
    if log:committed(key) then
      emit("committed", "key", name, "offset", log:committed(key))
    end
  end
end

return logs
