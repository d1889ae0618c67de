--- RESP 2, the protocol of Redis.

local json = require "hearsay.json"
local streams = require "sim.server.protocols.stream"

local resp = {}

--- Encodes a command.
---@param ... string|number its words
---@return string
function resp.encode(...)
  local words = table.pack(...)
  local parts = { ("*%d\r\n"):format(words.n) }
  for i = 1, words.n do
    if type(words[i]) ~= "string" and type(words[i]) ~= "number" then
      error(("resp: word %d of the command is %s, not a string or a number"):format(i,
        words[i] == nil and "nil" or "a " .. type(words[i])), 0)
    end
    local word = tostring(words[i])
    parts[i + 1] = "$" .. #word .. "\r\n" .. word .. "\r\n"
  end
  return table.concat(parts)
end

---@param stream sim.Stream
---@param depth integer
---@return any value nil for an error
---@return string? error
local function read(stream, depth)
  local line = stream:line()
  local kind, rest = line:sub(1, 1), line:sub(2)
  local number = rest:find("^%-?%d+$") and math.tointeger(tonumber(rest))
  if kind == "+" then
    return rest
  elseif kind == "-" then
    return nil, rest
  elseif not number or not kind:find("[:$*]") or kind ~= ":" and number < -1 then
    streams.malformed("RESP", "a line of no known kind", line)
  elseif kind == ":" then
    return number
  elseif number == -1 then
    return false
  elseif kind == "$" then
    local text = stream:read(number)
    return stream:read(2) == "\r\n" and text
      or streams.malformed("RESP", "a string is longer than it says", text)
  elseif depth == streams.MAX_DEPTH then
    streams.malformed("RESP", "arrays are nested too deeply")
  end
  local items = json.array()
  for i = 1, number do
    local item, why = read(stream, depth + 1)
    items[i] = why and { error = why } or item
  end
  return items
end

--- Reads a reply: a string, an integer, an array, or false for null. An error is nil and its text,
--- and within an array `{ error = text }`.
---@param stream sim.Stream
---@return any value
---@return string? error
function resp.read(stream)
  return read(stream, 0)
end

return resp
