--- MessagePack, as its specification at msgpack.org has it.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"
local streams = require "sim.server.protocols.stream"

local msgpack = {}

-- By first byte: the kind of a value, and the format of the number that follows.
local TAGGED = {
  [0xc4] = { "bytes", ">I1" }, [0xc5] = { "bytes", ">I2" }, [0xc6] = { "bytes", ">I4" },
  [0xc7] = { "extension", ">I1" }, [0xc8] = { "extension", ">I2" }, [0xc9] = { "extension", ">I4" },
  [0xca] = { "number", ">f" }, [0xcb] = { "number", ">d" },
  [0xcc] = { "number", ">I1" }, [0xcd] = { "number", ">I2" }, [0xce] = { "number", ">I4" },
  [0xcf] = { "number", ">I8" },
  [0xd0] = { "number", ">i1" }, [0xd1] = { "number", ">i2" }, [0xd2] = { "number", ">i4" },
  [0xd3] = { "number", ">i8" },
  [0xd9] = { "bytes", ">I1" }, [0xda] = { "bytes", ">I2" }, [0xdb] = { "bytes", ">I4" },
  [0xdc] = { "array", ">I2" }, [0xdd] = { "array", ">I4" },
  [0xde] = { "map", ">I2" }, [0xdf] = { "map", ">I4" },
}
local CONSTANTS = { [0xc0] = json.null, [0xc2] = false, [0xc3] = true }

-- The first bytes of a string, an array or a map. `short` has room for counts below `room`.
---@param count integer
---@param short integer
---@param room integer
---@param long integer the first byte for a count of 16 bits; the next one is for 32
---@return string
local function head(count, short, room, long)
  if count < room then
    return string.char(short + count)
  end
  return count < 1 << 16 and (">BI2"):pack(long, count) or (">BI4"):pack(long + 1, count)
end

---@param a any
---@param b any
---@return boolean
local function precedes(a, b)
  return type(a) == type(b) and a < b or type(a) < type(b)
end

---@param value any
---@param depth integer
---@return string
local function encode(value, depth)
  if value == nil or value == json.null then
    return "\xc0"
  elseif type(value) == "boolean" then
    return value and "\xc3" or "\xc2"
  elseif math.type(value) == "integer" then
    return value >= -32 and value < 128 and (">i1"):pack(value) or (">Bi8"):pack(0xd3, value)
  elseif type(value) == "number" then
    return (">Bd"):pack(0xcb, value)
  elseif type(value) == "string" then
    return head(#value, 0xa0, 32, 0xda) .. value
  elseif type(value) ~= "table" or depth == streams.MAX_DEPTH then
    error("pack: cannot encode a " .. type(value)
      .. (type(value) == "table" and " that is nested so deeply" or ""), 0)
  end
  local keys = sorted.keys(value, precedes)
  local is_array = #keys == #value and (keys[1] ~= nil or json.is_array(value))
  local parts = { is_array and head(#keys, 0x90, 16, 0xdc) or head(#keys, 0x80, 16, 0xde) }
  for _, key in ipairs(keys) do
    parts[#parts + 1] = (is_array and "" or encode(key, depth + 1)) .. encode(value[key], depth + 1)
  end
  return table.concat(parts)
end

--- Encodes a value. An empty table is a map, unless it is from json.array.
---@param value any
---@return string
function msgpack.encode(value)
  return encode(value, 0)
end

---@param stream sim.Stream
---@return string kind
---@return any number the value, or its size
local function read_head(stream)
  local tag = stream:read(1):byte()
  if tag < 0x80 or tag >= 0xe0 then
    return "number", tag < 0x80 and tag or tag - 256
  elseif tag < 0xa0 then
    return tag < 0x90 and "map" or "array", tag & 15
  elseif tag < 0xc0 then
    return "bytes", tag & 31
  elseif tag >= 0xd4 and tag <= 0xd8 then
    return "extension", 1 << tag - 0xd4
  elseif CONSTANTS[tag] ~= nil then
    return "constant", CONSTANTS[tag]
  elseif not TAGGED[tag] then
    streams.malformed("MessagePack", "no value begins with this byte", string.char(tag))
  end
  local kind, form = table.unpack(TAGGED[tag])
  return kind, (form:unpack(stream:read(form:packsize())))
end

---@param stream sim.Stream
---@param depth integer
---@return any
local function read(stream, depth)
  local kind, number = read_head(stream)
  if kind == "number" or kind == "constant" then
    return number
  elseif kind == "bytes" then
    return stream:read(number)
  elseif kind == "extension" then
    local extension = ("i1"):unpack(stream:read(1))
    return { extension = extension, data = stream:read(number) }
  elseif depth == streams.MAX_DEPTH then
    streams.malformed("MessagePack", "values are nested too deeply")
  end
  local items = kind == "array" and json.array() or {}
  for i = 1, number do
    local key = kind == "array" and i or read(stream, depth + 1)
    if key ~= key then
      streams.malformed("MessagePack", "a key is not a number")
    end
    items[key] = read(stream, depth + 1)
  end
  return items
end

--- Reads a value. Nil is json.null, and an extension is `{ extension = type, data = bytes }`.
---@param stream sim.Stream
---@return any
function msgpack.read(stream)
  return read(stream, 0)
end

return msgpack
