--- Describes a message for a story: its kind, and the fields that have unusual values.

local format = require "sim.base.format"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local fields = {}

local ENVELOPE = { type = true, kind = true, msg_id = true, in_reply_to = true }
-- A field's value is "usual", and so is not shown, if the fraction USUAL of the messages of that
-- kind have it. The rule applies only to kinds with at least MIN_SAMPLE messages.
local USUAL, MIN_SAMPLE = 0.75, 8
local SAMPLE = 2000 -- how many messages of a kind are examined
-- The maximum number of fields shown for a message, and the maximum width of a value. Neither
-- applies to a field that differs from the passing run.
local MAX_FIELDS, COLUMNS = 10, 60
local MIN_COLUMNS = 12 -- the least room in which the start of an entry is worth showing
local WIDE = 400 -- the width of a value that differs from the passing run
local OPAQUE = 40 -- a longer string without spaces is shown only as its size

--- Returns a value as JSON. A long list or object loses entries in the middle, since the end of a
--- list is often what has changed. If even the first entry is too long, it is shortened too.
---@param v any
---@param columns integer
---@return string
function fields.shortened(v, columns)
  local text = format.clean(value.text(v))
  if format.columns(text) <= columns or type(v) ~= "table" or not next(v)
    or value.is_wide(v) then
    return type(v) == "string" and format.cut(text, math.max(columns, MIN_COLUMNS)) or text
  end
  local is_list, keys = value.is_array(v), sorted.keys(v)
  local function entry(at, room)
    local name = is_list and "" or format.clean(value.text(keys[at])) .. ":"
    return name .. fields.shortened(v[keys[at]], room - #name)
  end
  local head, tail, room = {}, {}, columns - #"[..]"
  local function take(list, at, reserved)
    local whole = keys[#head + #tail + 1] and entry(at, math.maxinteger)
    if whole and format.columns(whole) < room - reserved then
      room, list[#list + 1] = room - format.columns(whole) - 1, whole
      return true
    end
  end
  repeat until not take(tail, #keys - #tail, columns - #"[..]" - columns // 3)
  repeat until not take(head, #head + 1, 0)
  head[1] = head[1] or room >= MIN_COLUMNS and entry(1, room) or nil
  if #head + #tail < #keys then
    table.insert(head, "..")
  end
  for at = #tail, 1, -1 do
    table.insert(head, tail[at])
  end
  return text:sub(1, 1) .. table.concat(head, ",") .. text:sub(-1)
end

---@param v any
---@param columns integer
---@return string
local function shown(v, columns)
  if type(v) == "string" and #v > OPAQUE and not v:find(" ") then
    return ("(%s)"):format(format.count(#v, "byte"))
  end
  return fields.shortened(v, columns)
end

-- Formats a value in which two messages differ. If both values would look the same when shortened,
-- it shows the part where they diverge.
---@param v any
---@param other any
---@return string
local function differing(v, other)
  if other ~= nil and shown(v, WIDE) == shown(other, WIDE) then
    local excerpt = format.excerpt(value.text(v), value.text(other), COLUMNS)
    return (excerpt:gsub("^%.%.%d+,", "..,"):gsub(",%d+%.%.$", ",..")) -- never show half a number
  end
  return shown(v, WIDE)
end

-- Returns the fields of a body without `type` and the ids. A nested object, such as a payload, is
-- flattened into names like "payload.key", unless it has so many fields that it is probably a map.
---@param body table
---@return table<string, any>
local function flat(body)
  local all = {}
  for name, v in pairs(body) do
    local inner = type(v) == "table" and type(next(v)) == "string" and sorted.keys(v) or {}
    if inner[1] and #inner <= 2 * MAX_FIELDS then
      for _, key in ipairs(inner) do
        all[name .. "." .. key] = v[key]
      end
    elseif not ENVELOPE[name] then
      all[name] = v
    end
  end
  return all
end

-- Whether to print "no NAME" for a field that the passing run's message `twin` has and `body` seems
-- to lack. That would mislead if `body` has the field as a nested object. For a name like
-- "payload.key", it would also mislead if `payload` is empty or has another `type`.
---@param name string
---@param body table
---@param twin table
---@return boolean
local function is_missed(name, body, twin)
  local outer = name:match("^(.-)%.")
  local own, other = body[outer], twin[outer]
  if type(own) == "table" and type(other) == "table" then
    return next(own) ~= nil and own.type == other.type
  end
  return body[name] == nil
end

--- Returns a key that is equal for two messages with the same kind and fields.
---@param message sim.Message
---@return string
function fields.substance(message)
  return message.words or message.kind .. value.text(flat(message.body))
end

-- Counts the messages of a kind, and how many have each field with each value.
---@param messages sim.Message[]
---@param kind string
---@return {total: integer, counts: table<string, integer>}
local function count_values(messages, kind)
  local total, counts = 0, {}
  for _, message in ipairs(messages) do
    if message.kind == kind and total < SAMPLE then
      total = total + 1
      for name, v in pairs(flat(message.body)) do
        local key = name .. "=" .. value.text(v)
        counts[key] = (counts[key] or 0) + 1
      end
    end
  end
  return { total = total, counts = counts }
end

--- Returns a function that describes a message, as in "vote {granted=true, term=3}". If that
--- function also gets a `twin`, the counterpart in the passing run, it shows every field that
--- differs, with much more room for the value.
---@param messages sim.Message[] a sample of messages; a field is left out if most messages of its
---   kind have the same value
---@param columns integer? the maximum width of a value
---@return fun(message: sim.Message, twin: sim.Message?): string
function fields.describer(messages, columns)
  local by_kind = {}
  return function(message, twin)
    if message.words then
      return message.words
    end
    by_kind[message.kind] = by_kind[message.kind] or count_values(messages, message.kind)
    local seen, parts, has_more = by_kind[message.kind], {}, false
    local body, other = flat(message.body), twin and flat(twin.body)
    for _, name in ipairs(sorted.keys(body)) do
      local text = value.text(body[name])
      local is_usual = seen.total >= MIN_SAMPLE
        and (seen.counts[name .. "=" .. text] or 0) >= USUAL * seen.total
      if other and (other[name] == nil or value.text(other[name]) ~= text) then
        parts[#parts + 1] = name .. "=" .. differing(body[name], other[name])
      elseif not is_usual and #parts < MAX_FIELDS then
        parts[#parts + 1] = name .. "=" .. shown(body[name], columns or COLUMNS)
      elseif not is_usual then
        has_more = true
      end
    end
    for _, name in ipairs(twin and twin.kind == message.kind and sorted.keys(other) or {}) do
      if body[name] == nil and is_missed(name, message.body, twin and twin.body or {})
        and #parts < MAX_FIELDS then
        table.insert(parts, "no " .. name)
      end
    end
    return format.cut(message.kind, COLUMNS)
      .. (parts[1] and " {" .. table.concat(parts, ", ") .. (has_more and ", ..}" or "}") or "")
  end
end

return fields
