--- Encodes and decodes MessagePack, following the specification at msgpack.org.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"
local streams = require "sim.server.protocols.stream"

local msgpack = {}

-- Maps a value's first byte to its kind, and to the string.pack format of the number that follows.
local TAGGED = {
  [0xc4] = { "bytes", ">I1" }, [0xc5] = { "bytes", ">I2" }, [0xc6] = { "bytes", ">I4" },
  [0xc7] = { "extension", ">I1" }, [0xc8] = { "extension", ">I2" }, [0xc9] = { "extension", ">I4" },
  [0xca] = { "number", ">f" }, [0xcb] = { "number", ">d" },
  [0xcc] = { "number", ">I1" }, [0xcd] = { "number", ">I2" }, [0xce] = { "number", ">I4" },
  [0xcf] = { "unsigned", ">I8" },
  [0xd0] = { "number", ">i1" }, [0xd1] = { "number", ">i2" }, [0xd2] = { "number", ">i4" },
  [0xd3] = { "number", ">i8" },
  [0xd9] = { "bytes", ">I1" }, [0xda] = { "bytes", ">I2" }, [0xdb] = { "bytes", ">I4" },
  [0xdc] = { "array", ">I2" }, [0xdd] = { "array", ">I4" },
  [0xde] = { "map", ">I2" }, [0xdf] = { "map", ">I4" },
}
local CONSTANTS = { [0xc0] = json.null, [0xc2] = false, [0xc3] = true }
local FIXED_EXTENSIONS = { [1] = 0xd4, [2] = 0xd5, [4] = 0xd6, [8] = 0xd7, [16] = 0xd8 }

-- For each table that stands for a special MessagePack type, the name of that type. A plain Lua
-- value cannot express these types.
---@type table<table, "map"|"binary"|"extension"|"unsigned">
local types = setmetatable({}, { __mode = "k" })

--- Marks a table as a map, even if its keys are 1, 2, 3.
---@param t table
---@return table
function msgpack.map(t)
  if type(t) ~= "table" then
    error("map: expected a table, got " .. type(t), 0)
  end
  types[t] = "map"
  return t
end

--- Wraps a string so that it is encoded as `bin`, even if it is valid UTF-8.
---@param data string
---@return table
function msgpack.binary(data)
  if type(data) ~= "string" then
    error("binary: expected a string, got " .. type(data), 0)
  end
  local value = { data = data }
  types[value] = "binary"
  return value
end

---@param number integer the extension type, from -128 to 127
---@param data string
---@return table
function msgpack.extension(number, data)
  if math.type(number) ~= "integer" or number < -128 or number > 127 or type(data) ~= "string" then
    error("extension: expected a type from -128 to 127, and a string", 0)
  end
  local value = { extension = number, data = data }
  types[value] = "extension"
  return value
end

local UNSIGNED = {
  __tostring = function(value) return value.unsigned end,
  __eq = function(a, b) return a.unsigned == b.unsigned end,
}

-- Wraps an integer of 2^63 or more in a table whose field `unsigned` holds its decimal digits.
---@param bits integer
---@return table
local function unsigned(bits)
  local tens = (bits >> 1) // 5
  local value = setmetatable({ unsigned = ("%d%d"):format(tens, bits - 10 * tens) }, UNSIGNED)
  types[value] = "unsigned"
  return value
end

-- Encodes a number in the smallest form that holds it, trying `tag` first. Each following tag has
-- twice as many bytes: 0xcc, 0xcd and 0xce are uint8, uint16 and uint32.
---@param tag integer
---@param number integer
---@return string
local function tagged(tag, number)
  local form = TAGGED[tag][2]
  local bits = 8 * form:packsize()
  if bits < 64 and (number >= 1 << bits or number < -(1 << bits - 1)) then
    return tagged(tag + 1, number)
  end
  return string.char(tag) .. form:pack(number)
end

-- Encodes the header of a string, an array or a map. If `count` is below `room`, the header is the
-- single byte `short + count`.
---@param count integer
---@param short integer
---@param room integer
---@param long integer the first tag to try for a larger count
---@return string
local function head(count, short, room, long)
  return count < room and string.char(short + count) or tagged(long, count)
end

---@param value integer
---@return string
local function encode_integer(value)
  if value >= -32 and value < 128 then
    return (">i1"):pack(value)
  end
  return tagged(value > 0 and 0xcc or 0xd0, value)
end

---@param digits string
---@return string
local function encode_unsigned(digits)
  return (">Bi8"):pack(0xcf, tonumber(digits:sub(1, -2)) * 10 + tonumber(digits:sub(-1)))
end

---@param value {extension: integer, data: string}
---@return string
local function encode_extension(value)
  local fixed = FIXED_EXTENSIONS[#value.data]
  return (fixed and string.char(fixed) or tagged(0xc7, #value.data))
    .. ("i1"):pack(value.extension) .. value.data
end

---@param a any
---@param b any
---@return boolean
local function precedes(a, b)
  if type(a) ~= type(b) then
    return type(a) < type(b)
  elseif type(a) == "number" or type(a) == "string" then
    return a < b
  end
  return msgpack.encode(a) < msgpack.encode(b)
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
    return encode_integer(value)
  elseif type(value) == "number" then
    return (">Bd"):pack(0xcb, value)
  elseif type(value) == "string" then
    return (utf8.len(value) and head(#value, 0xa0, 32, 0xd9) or tagged(0xc4, #value)) .. value
  elseif types[value] == "binary" then
    return tagged(0xc4, #value.data) .. value.data
  elseif types[value] == "extension" then
    return encode_extension(value)
  elseif types[value] == "unsigned" then
    return encode_unsigned(value.unsigned)
  elseif type(value) ~= "table" or depth == streams.MAX_DEPTH then
    error("pack: cannot encode a " .. type(value)
      .. (type(value) == "table" and " that is nested so deeply" or ""), 0)
  end
  local keys = sorted.keys(value, precedes)
  local is_array = types[value] ~= "map" and (keys[1] ~= nil or json.is_array(value))
  for i, key in ipairs(keys) do
    is_array = is_array and key == i
  end
  local parts = { is_array and head(#keys, 0x90, 16, 0xdc) or head(#keys, 0x80, 16, 0xde) }
  for _, key in ipairs(keys) do
    parts[#parts + 1] = (is_array and "" or encode(key, depth + 1)) .. encode(value[key], depth + 1)
  end
  return table.concat(parts)
end

--- Encodes a value. An empty table becomes a map, unless json.array made it. A string that is not
--- valid UTF-8 gets MessagePack's type `bin`.
---@param value any
---@return string
function msgpack.encode(value)
  return encode(value, 0)
end

---@param stream sim.Stream
---@return string kind
---@return any # the value of a number or a constant; for other kinds, the size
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
  elseif kind == "unsigned" then
    return number >= 0 and number or unsigned(number)
  elseif kind == "bytes" then
    return stream:read(number)
  elseif kind == "extension" then
    local extension = ("i1"):unpack(stream:read(1))
    return msgpack.extension(extension, stream:read(number))
  elseif depth == streams.MAX_DEPTH then
    streams.malformed("MessagePack", "values are nested too deeply")
  end
  local items = kind == "array" and json.array() or msgpack.map({})
  for i = 1, number do
    local key = kind == "array" and i or read(stream, depth + 1)
    if key ~= key then
      streams.malformed("MessagePack", "a key is NaN")
    end
    items[key] = read(stream, depth + 1)
  end
  return items
end

--- Reads one value. MessagePack's nil becomes json.null, an extension becomes `{ extension = type,
--- data = bytes }`, and an integer of 2^63 or more `{ unsigned = digits }`.
---@param stream sim.Stream
---@return any
function msgpack.read(stream)
  return read(stream, 0)
end

return msgpack
