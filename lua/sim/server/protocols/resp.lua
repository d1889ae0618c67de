--- RESP 2 and 3, the protocols of Redis.

local json = require "hearsay.json"
local streams = require "sim.server.protocols.stream"

local resp = {}

local SPECIAL_DOUBLES = { inf = math.huge, ["-inf"] = -math.huge, nan = 0 / 0, ["-nan"] = 0 / 0 }
local CONSTANTS = { ["#t"] = true, ["#f"] = false, _ = false }

-- Formats a number so that it parses back to the same value. A whole number gets no ".0".
---@param number number
---@return string
local function number_text(number)
  local whole = math.tointeger(number)
  if whole then
    return tostring(whole)
  end
  for digits = 15, 16 do
    local text = ("%." .. digits .. "g"):format(number)
    if tonumber(text) == number then
      return text
    end
  end
  return ("%.17g"):format(number)
end

--- Encodes a command.
---@param ... string|number the command's name and arguments
---@return string
function resp.encode(...)
  local words = table.pack(...)
  local parts = { ("*%d\r\n"):format(words.n) }
  for i = 1, words.n do
    local word = words[i]
    if type(word) == "number" then
      word = number_text(word)
    elseif type(word) ~= "string" then
      error(("resp: word %d of the command is %s, not a string or a number"):format(i,
        word == nil and "nil" or "a " .. type(word)), 0)
    end
    parts[i + 1] = "$" .. #word .. "\r\n" .. word .. "\r\n"
  end
  return table.concat(parts)
end

---@param line string
local function refuse(line)
  streams.malformed("RESP", "a line cannot be parsed", line)
end

-- Parses the integer that follows a line's type byte. Raises an error if it is below `min`.
---@param line string
---@param min integer
---@return integer
local function integer_of(line, min)
  local number = line:find("^.[+-]?%d+$") and tonumber(line:sub(2))
  if not number or math.type(number) ~= "integer" or number < min then
    refuse(line)
  end
  return number --[[@as integer]]
end

---@param stream sim.Stream
---@param line string the header line, which gives the string's length
---@return string
local function read_string(stream, line)
  local text = stream:read(integer_of(line, 0))
  if stream:read(2) ~= "\r\n" then
    streams.malformed("RESP", "a string is longer than its declared length", text)
  end
  return text
end

---@type fun(stream: sim.Stream, line: string, depth: integer): any, string?
local read_value

---@param stream sim.Stream
---@param depth integer the nesting depth of the enclosing array or map
---@return any
local function read_item(stream, depth)
  local item, why = read_value(stream, stream:line(), depth + 1)
  if why then
    return { error = why }
  end
  return item
end

---@param stream sim.Stream
---@param line string
---@param depth integer
---@return table
local function read_array(stream, line, depth)
  local items = json.array()
  for i = 1, integer_of(line, 0) do
    items[i] = read_item(stream, depth)
  end
  return items
end

---@param stream sim.Stream
---@param line string
---@param depth integer
---@return table
local function read_map(stream, line, depth)
  local map = {}
  for _ = 1, integer_of(line, 0) do
    local key = read_item(stream, depth)
    if key ~= key then
      streams.malformed("RESP", "a key is NaN")
    end
    map[key] = read_item(stream, depth)
  end
  return map
end

function read_value(stream, line, depth)
  local kind, rest = line:sub(1, 1), line:sub(2)
  if depth > streams.MAX_DEPTH then
    streams.malformed("RESP", "arrays are nested too deeply")
  elseif CONSTANTS[line] ~= nil then
    return CONSTANTS[line]
  elseif line == "$-1" or line == "*-1" then
    return false
  elseif kind == "+" or kind == "(" then -- a big number stays text
    return rest
  elseif kind == "-" then
    return nil, rest
  elseif kind == "!" then
    return nil, read_string(stream, line)
  elseif kind == ":" then
    return integer_of(line, math.mininteger)
  elseif kind == "," then
    return SPECIAL_DOUBLES[rest] or tonumber(rest) or refuse(line)
  elseif kind == "$" then
    return read_string(stream, line)
  elseif kind == "=" then
    return read_string(stream, line):sub(#"txt:" + 1)
  elseif kind == "*" or kind == "~" or kind == ">" then
    return read_array(stream, line, depth)
  elseif kind == "%" then
    return read_map(stream, line, depth)
  elseif kind == "|" then -- attributes, which precede the value
    read_map(stream, line, depth)
    return read_value(stream, stream:line(), depth + 1)
  end
  refuse(line)
end

--- Reads a reply. Null becomes false. For an error reply it returns nil and the error's text. An
--- error inside an array or a map becomes `{ error = text }`.
---@param stream sim.Stream
---@param command any the name of the command that was sent. The reader skips push messages, unless
---   this is nil or ends in SUBSCRIBE
---@return any value
---@return string? error
function resp.read(stream, command)
  local expects_push = command == nil or tostring(command):lower():find("subscribe$")
  local line = stream:line()
  while line:find("^>") and not expects_push do
    read_value(stream, line, 0)
    line = stream:line()
  end
  return read_value(stream, line, 0)
end

return resp
