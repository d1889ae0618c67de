-- Encodes a value like json.encode with sorted keys, but without its size limit of twice
-- --max-line. A table that is too large is encoded one element at a time.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local MAX_DEPTH = 16 -- tables that are nested deeper are not split up

-- Returns a key that prevents a table from being a JSON object, for use in an error message.
-- Prefers a key outside the table's array part.
---@param value table
---@return any
local function stray_key(value)
  local length = 0
  while value[length + 1] ~= nil do
    length = length + 1
  end
  for key in pairs(value) do
    local is_element = math.type(key) == "integer" and key > 0 and key <= length
    if type(key) ~= "string" and not is_element then
      return key
    end
  end
  return length > 0 and 1 or nil
end

---@param value any
---@param texts string[] the pieces of JSON are appended to this list
---@param depth integer
---@return boolean? is_done
---@return string? why the error of json.encode
---@return any key a key that JSON does not allow, if that caused the error
local function add(value, texts, depth)
  local ok, text = pcall(json.encode, value, true)
  if ok then
    table.insert(texts, text)
    return true
  elseif type(value) ~= "table" or depth > MAX_DEPTH then
    return nil, text
  end
  local count, names = 0, 0
  for key in pairs(value) do
    count, names = count + 1, names + (type(key) == "string" and 1 or 0)
  end
  local is_array = names == 0 and count == #value
  if count == 0 or not is_array and names < count then
    return nil, text, stray_key(value)
  end
  table.insert(texts, is_array and "[" or "{")
  for _, key in ipairs(sorted.keys(value)) do
    if not is_array then
      table.insert(texts, json.encode(key) .. ":")
    end
    local is_done, _, stray = add(value[key], texts, depth + 1)
    if not is_done then
      return nil, text, stray
    end
    table.insert(texts, ",")
  end
  texts[#texts] = is_array and "]" or "}"
  return true
end

--- Returns the value as JSON, followed by a newline. Raises an error if it cannot be encoded.
---@param value any
---@return string
return function(value)
  local texts = {}
  local is_done, why, key = add(value, texts, 1)
  if not is_done then
    error(("cannot save the state: %s%s"):format(why, key == nil and ""
      or (". It has the key %s, a %s: use a string, such as json.encode(key)"):format(tostring(key),
        type(key))), 0)
  end
  if not texts[2] then
    return texts[1] .. "\n" -- table.concat takes two copies, and fails without collecting garbage
  end
  table.insert(texts, "\n")
  return table.concat(texts)
end
