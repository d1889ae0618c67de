--- Words for a message in a story: its kind, and the fields that differ from the usual ones.

local format = require "sim.base.format"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local fields = {}

local ENVELOPE = { type = true, kind = true, msg_id = true, in_reply_to = true }
local USUAL, LEAST = 0.75, 8 -- a usual value is in this share of at least so many messages
local SAMPLE = 2000 -- messages of a kind
local MOST, COLUMNS = 6, 32 -- fields of a message, and columns of a value
local OPAQUE = 40 -- bytes of a string without spaces

---@param v any
---@return string
local function shown(v)
  if type(v) == "string" and #v > OPAQUE and not v:find(" ") then
    return ("(%s)"):format(format.count(#v, "byte"))
  end
  return format.cut(value.text(v), COLUMNS)
end

-- Counts the messages of a kind, and how many have each field with each value.
---@param messages sim.Message[]
---@param kind string
---@return {total: integer, counts: table<string, integer>}
local function census(messages, kind)
  local total, counts = 0, {}
  for _, message in ipairs(messages) do
    if message.kind == kind and total < SAMPLE then
      total = total + 1
      for name, v in pairs(message.body) do
        local key = name .. "=" .. value.text(v)
        counts[key] = (counts[key] or 0) + 1
      end
    end
  end
  return { total = total, counts = counts }
end

--- Returns a function from a message to its words, such as "vote {granted=true, term=3}".
---@param messages sim.Message[] those that say what is usual
---@return fun(message: sim.Message): string
function fields.describer(messages)
  local by_kind = {}
  return function(message)
    if message.words then
      return message.words
    end
    by_kind[message.kind] = by_kind[message.kind] or census(messages, message.kind)
    local seen, parts = by_kind[message.kind], {}
    for _, name in ipairs(sorted.keys(message.body)) do
      local v = message.body[name]
      local count = seen.counts[name .. "=" .. value.text(v)] or 0
      if not ENVELOPE[name] and (seen.total < LEAST or count < USUAL * seen.total) then
        parts[#parts + 1] = name .. "=" .. shown(v)
      end
    end
    if #parts > MOST then
      parts = table.move(parts, 1, MOST, 1, { [MOST + 1] = ".." })
    end
    return format.cut(message.kind, COLUMNS)
      .. (parts[1] and " {" .. table.concat(parts, ", ") .. "}" or "")
  end
end

return fields
