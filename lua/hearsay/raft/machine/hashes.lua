-- Cheap hashes with which the simulator compares the replicas after every entry. A value keeps its
-- hash when it is saved in a snapshot and loaded again. The hashes also ignore any order that may
-- come from `pairs`, since that order can differ between correct replicas.

local digest = require "hearsay.digest"
local json = require "hearsay.json"

local MAX_TEXT = 64 << 10 -- bytes; a longer string is never decoded as JSON
local TABLE, STRING = 1, 2
local ODD = 0x9e3779b97f4a7c15
local RAW = getmetatable(json.raw("0"))

local hashes = {}

--- Combines two hashes, such as those of a key and its value. The mixing is not linear, so a sum of
--- the results changes if two keys swap their values.
---@param a integer
---@param b integer
---@return integer
local function pair(a, b)
  local mixed = (a * ODD ~ b) * ODD
  mixed = (mixed ~ mixed >> 32) * ODD
  return mixed ~ mixed >> 29
end
hashes.pair = pair

-- Hashes a value that is not a table. The order of the words in a string is ignored, because the
-- script may have built the string in a `pairs` loop.
---@param value string|number|boolean|userdata
---@return integer
local function hash_scalar(value)
  if type(value) == "string" then
    return pair(STRING, digest.words(value))
  elseif type(value) == "number" then
    return math.tointeger(value) or digest.bytes(string.pack("d", value))
  end
  return digest.bytes(value == json.null and "=null" or value and "=true" or "=false")
end

--- Hashes a JSON text. The order of object keys and the formatting are ignored, but the order of
--- array elements counts.
---@param text string
---@return integer? # nil if the text is not valid JSON
function hashes.exact(text)
  local value = json.decode(text)
  return value ~= nil and digest.value(value) or nil
end

--- Hashes a value of a hearsay.dict. All tables get the same hash, because hashing a table of
--- any size on every `set` would be too slow.
---@param value any
---@return integer
function hashes.stored(value)
  local kind = type(value)
  if kind == "userdata" or getmetatable(value) == RAW then -- hash it as `load` would see it
    local ok, text = pcall(json.encode, value)
    value = not ok and {} or json.decode(text)
    kind = type(value)
  end
  if kind == "string" then
    return #value <= MAX_TEXT and value:find("^[[{]") and hashes.exact(value) or hash_scalar(value)
  end
  return kind == "table" and pair(TABLE, 0) or hash_scalar(value)
end

return hashes
