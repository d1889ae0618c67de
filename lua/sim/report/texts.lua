--- The request and the reply of an operation as short texts for the page.

local explain = require "sim.checkers.txn.explain"
local format = require "sim.base.format"
local reads = require "sim.base.reads"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local texts = {}

local WIDTH = 120 -- columns of a text
local LISTED = 20 -- values; a longer list is shown as its length

---@param v any
---@return string
local function text_of(v)
  if v == nil then
    return ""
  elseif type(v) == "table" and #v > LISTED then
    return format.count(#v, "value")
  end
  local is_encoded, text = pcall(value.text, v) -- it may be nested too deeply
  return is_encoded and format.cut(text, WIDTH) or "(cannot be shown)"
end

-- Describes a request. A key comes first, before the other fields.
---@param op sim.Operation
---@return string
local function request(op)
  local v = op.value
  if type(v) ~= "table" or value.is_array(v) or value.is_wide(v) then
    return text_of(v)
  end
  local parts = {}
  for _, name in ipairs(sorted.keys(v, value.before)) do
    table.insert(parts, name == "key" and 1 or #parts + 1, ("%s %s"):format(name, text_of(v[name])))
  end
  return format.cut(table.concat(parts, ", "), WIDTH)
end

-- Describes a reply.
---@param op sim.Operation
---@param key any
---@return string
local function reply(op, key)
  local count = reads.count(op) -- op.result would copy a long read
  if count and count > LISTED then
    return format.count(count, "value")
  elseif op.result == true then
    return ""
  end
  return text_of(type(op.result) == "table" and type(key) == "string" and op.result[key]
    or op.result)
end

--- Describes an operation.
---@param op sim.Operation
---@param key any if the reply is an object with this key, the rest is left out
---@return string request
---@return string reply
function texts.of(op, key)
  local is_ok, problem = op.outcome == "ok", op.error and op.error.name or ""
  if op.f == "txn" then -- a user's workload may have another form under that name
    local is_ours, steps = pcall(explain.operations, is_ok and op.result or op.value, is_ok)
    if is_ours and steps ~= "" then
      return format.cut(steps, WIDTH), problem
    end
  end
  return request(op), is_ok and reply(op, key) or problem
end

return texts
