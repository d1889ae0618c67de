-- Cuts JSON text that is too long for one message into parts, which travel as strings.

local json = require "hearsay.json"

local text_parts = {}

--- Like json.encode, but without a limit on the length.
---@param value any
---@return string
function text_parts.encode(value)
  local ok, text = pcall(json.encode, value)
  if ok then
    return text
  end
  local is_long, long_text = pcall(require("hearsay.internal.long_json"), value)
  return is_long and long_text:sub(1, -2) or error(text, 0) -- json.raw rejects the final newline
end

--- Returns the part of `text` that begins after `offset` bytes. Messages must be valid UTF-8, so
--- the part ends at a character boundary. It has at least one character.
---@param text string JSON
---@param offset integer
---@param limit number the max bytes of the part once it is encoded, with its quotes and escapes
---@return string
function text_parts.at(text, offset, limit)
  local function cut(bytes)
    local after = math.floor(math.min(offset + math.max(bytes, 0), #text)) + 1
    after = math.max(utf8.offset(text, 0, after), utf8.offset(text, 2, offset + 1) or 0)
    return text:sub(offset + 1, after - 1)
  end
  local part = cut(limit)
  local excess = #json.encode(part) - limit
  if excess <= 0 then
    return part
  end
  -- Escaping at most doubles the size of JSON text, so half of the limit always fits.
  return cut(math.max(#part - excess, (limit - 2) // 2))
end

--- Like table.concat, but collects garbage and retries if it fails. table.concat does not collect
--- by itself when it reaches the memory limit.
---@param parts string[]
---@return string
function text_parts.join(parts)
  local ok, text = pcall(table.concat, parts)
  if ok then
    return text
  end
  collectgarbage()
  return table.concat(parts)
end

--- Whether an object from a message is a valid part: {offset, total, text}.
---@param part table
---@return boolean
function text_parts.is_part(part)
  return math.type(part.offset) == "integer" and math.type(part.total) == "integer"
    and part.offset >= 0 and part.total >= 0 and type(part.text) == "string"
end

return text_parts
