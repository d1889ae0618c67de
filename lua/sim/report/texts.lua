--- Describes the request and the reply of an operation in short texts for the page.

local escape = require "sim.base.escape"
local explain = require "sim.checkers.txn.explain"
local format = require "sim.base.format"
local planned = require "sim.record.planned"
local reads = require "sim.base.reads"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local texts = {}

local WIDTH = 120 -- a text is cut to this many columns
local LISTED = 20 -- a list with more values than this is shown as its length

---@param text string
---@return string
---@return boolean is_shortened
local function cut(text)
  -- Escape control characters. For example, U+202E (right-to-left override) would reverse the words
  -- after it.
  text = escape.terminal(text)
  return format.cut(text, WIDTH), format.columns(text) > WIDTH
end

---@param v any
---@return string
---@return boolean? is_shortened
local function text_of(v)
  if v == nil then
    return ""
  elseif type(v) == "table" and #v > LISTED then
    return format.count(#v, "value"), true
  end
  local is_encoded, text = pcall(value.text, v) -- fails if the value is nested too deeply
  if not is_encoded then
    return "(cannot be shown)", true
  end
  return cut(text)
end

-- Describes a request. The field `key` comes first, and the other fields follow in sorted order.
---@param op sim.Operation
---@return string
---@return boolean? is_shortened
local function request(op)
  local v = op.value
  if type(v) ~= "table" or value.is_array(v) or value.is_wide(v) then
    return text_of(v)
  end
  local parts, has_shortened = {}, false
  for _, name in ipairs(sorted.keys(v, value.before)) do
    local text, is_shortened = text_of(v[name])
    table.insert(parts, name == "key" and 1 or #parts + 1, ("%s %s"):format(name, text))
    has_shortened = is_shortened or has_shortened
  end
  local text, is_cut = cut(table.concat(parts, ", "))
  return text, is_cut or has_shortened
end

-- Describes a reply.
---@param op sim.Operation
---@param key any
---@return string
---@return boolean? is_shortened
local function reply(op, key)
  local count = reads.count(op) -- reading op.result would copy a long list
  if count and count > LISTED then
    return format.count(count, "value"), true
  elseif op.result == true then
    return ""
  end
  return text_of(type(op.result) == "table" and type(key) == "string" and op.result[key]
    or op.result)
end

--- Describes an operation.
---@param op sim.Operation
---@param key any the name of a field. If the reply is an object with this field, only the field's
---   value is shown
---@return string request
---@return string reply
---@return true? is_shortened # whether either text leaves something out
function texts.of(op, key)
  if planned.is_restart(op) then
    return "", ""
  end
  local is_ok, problem = op.outcome == "ok", op.error and op.error.name or ""
  if op.f == "txn" then -- a custom workload may have a "txn" of another form
    local is_ours, steps = pcall(explain.operations, is_ok and op.result or op.value, is_ok)
    if is_ours and steps ~= "" then
      local text, is_cut = cut(steps)
      return text, problem, is_cut or nil
    end
  end
  local given, is_request_cut = request(op)
  if not is_ok then
    return given, problem, is_request_cut or nil
  end
  local answered, is_reply_cut = reply(op, key)
  return given, answered, is_request_cut or is_reply_cut or nil
end

return texts
