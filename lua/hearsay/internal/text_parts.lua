-- Cuts JSON text that is too long for one message into parts, which travel as strings.

local json = require "hearsay.json"

local text_parts = {}

--- As json.encode, but for a value of any length.
---@param value any
---@return string
function text_parts.encode(value)
  local ok, text = pcall(json.encode, value)
  if ok then
    return text
  end
  local is_long, long_text = pcall(require("hearsay.internal.long_json"), value)
  return is_long and long_text:sub(1, -2) or error(text, 0) -- json.raw refuses its newline
end

--- Returns the part that begins after `offset` bytes. It ends with a whole character, because
--- messages are UTF-8, and it has at least one.
---@param text string JSON
---@param offset integer
---@param limit number bytes of the part in a message, with its quotes and escapes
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
  return cut(math.max(#part - excess, (limit - 2) // 2)) -- an escape at most doubles a byte of JSON
end

--- As table.concat, which fails at the memory limit without collecting the garbage.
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

--- Whether an object of a message is {offset, total, text}.
---@param part table
---@return boolean
function text_parts.is_part(part)
  return math.type(part.offset) == "integer" and math.type(part.total) == "integer"
    and part.offset >= 0 and part.total >= 0 and type(part.text) == "string"
end

return text_parts
