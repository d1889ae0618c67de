-- Encodes a value as json.encode does with sorted keys, but without its limit of twice --max-line.

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local MAX_DEPTH = 16 -- at which a table is still taken apart

---@param value any
---@param texts string[] gets the text, in pieces
---@param depth integer
---@return boolean? is_done
---@return string? why not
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
    return nil, text
  end
  table.insert(texts, is_array and "[" or "{")
  for _, key in ipairs(sorted.keys(value)) do
    if not is_array then
      table.insert(texts, json.encode(key) .. ":")
    end
    if not add(value[key], texts, depth + 1) then
      return nil, text
    end
    table.insert(texts, ",")
  end
  texts[#texts] = is_array and "]" or "}"
  return true
end

--- Returns the text and a newline. Raises if the value is not JSON.
---@param value any
---@return string
return function(value)
  local texts = {}
  assert(add(value, texts, 1))
  table.insert(texts, "\n")
  return table.concat(texts)
end
