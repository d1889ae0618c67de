-- Hashes by which the simulator compares each entry. Each is the same for a value and for what a
-- snapshot gives back of it, and ignores the orders that `pairs` may have chosen.

local digest = require "hearsay.digest"
local json = require "hearsay.json"

local MAX_TEXT = 64 << 10 -- bytes of a string that is decoded as JSON
local TABLE, STRING = 1, 2
local ODD = 0x9e3779b97f4a7c15
local RAW = getmetatable(json.raw("0"))

local hashes = {}

--- A hash of two hashes. Sums of its results differ if the second ones change places.
---@param a integer
---@param b integer
---@return integer
local function pair(a, b)
  local mixed = (a * ODD ~ b) * ODD
  mixed = (mixed ~ mixed >> 32) * ODD
  return mixed ~ mixed >> 29
end
hashes.pair = pair

-- The order of a string's words does not count.
---@param value string|number|boolean|userdata
---@return integer
local function of_scalar(value)
  if type(value) == "string" then
    return pair(STRING, digest.words(value))
  elseif type(value) == "number" then
    return math.tointeger(value) or digest.bytes(string.pack("d", value))
  end
  return digest.bytes(value == json.null and "=null" or value and "=true" or "=false")
end

--- A hash of a JSON text in which only the order of keys, and the spelling, do not count.
---@param text string
---@return integer? nil if it is not JSON
function hashes.exact(text)
  local value = json.decode(text)
  return value ~= nil and digest.value(value) or nil
end

--- A hash of a value in a hearsay.raft.map. Tables count as alike, since their size has no bound.
---@param value any
---@return integer
function hashes.stored(value)
  if type(value) == "userdata" or getmetatable(value) == RAW then -- a snapshot returns it decoded
    local ok, text = pcall(json.encode, value)
    value = not ok and {} or json.decode(text)
  end
  if type(value) == "string" then
    return #value <= MAX_TEXT and value:find("^[[{]") and hashes.exact(value) or of_scalar(value)
  end
  return type(value) == "table" and pair(TABLE, 0) or of_scalar(value)
end

return hashes
