--- Runs transactions, which are lists of operations. A handler runs one like this:
--
--     local done, writes = txn.run(msg.body.txn, function(key) return state[key] end)
--     for _, write in ipairs(writes) do
--       state[write[1]] = write[2]
--     end
--     return { type = "txn_ok", txn = done }
--
-- The operations are:
--
--     ["r", key, null]          reads a value, which replaces the null in the reply
--     ["w", key, value]         writes a value
--     ["append", key, element]  appends to the list at a key
--
-- `run` changes nothing, so a refused transaction leaves no trace. The caller makes the writes. If
-- the handler does not wait in between (no rpc, no sleep), no other handler runs there: all reads
-- are from one moment, and nobody sees half of the writes.
-- @module hearsay.txn

local brief = require "hearsay.brief"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"

local txn = {}

local is_array, math_type, null, type = json.is_array, math.type, json.null, type

local FORMS = {
  r = '["r", key, null]', w = '["w", key, value]', append = '["append", key, element]',
}

local function refuse(name, format, ...)
  error(errors.new(name, "txn: " .. format:format(...)), 0)
end

-- Returns a table whose keys are the allowed kinds of operations.
local function allowed(kinds)
  if kinds == nil then
    return FORMS
  end
  expect.that("txn.check", expect.is_list(kinds), "a list of kinds", kinds)
  local is_allowed = {}
  for i = 1, #kinds do
    local kind = kinds[i]
    if not FORMS[kind] then
      expect.that("txn.check", false, 'the kind "r", "w" or "append"', kind)
    end
    is_allowed[kind] = true
  end
  return is_allowed
end

-- Describes the allowed operations, for an error.
local function forms(kinds)
  local texts = {}
  for i, kind in ipairs(kinds or { "r", "w", "append" }) do
    texts[i] = FORMS[kind]
  end
  return table.concat(texts, " or ")
end

--- Checks the form of a transaction that runs later.
-- @tparam {operation,...} operations as in a request
-- @tparam[opt] {string,...} kinds the operations that are allowed; default: all three
-- @raise error malformed_request
function txn.check(operations, kinds)
  local is_allowed, has_write = allowed(kinds), false
  if not is_array(operations) then
    refuse("malformed_request", "expected a list of %s, got %s", forms(kinds), brief(operations))
  end
  for i = 1, #operations do
    local op = operations[i]
    local kind = is_array(op) and #op == 3 and op[1]
    if not is_allowed[kind] or (kind == "r" and op[3] ~= null) then
      refuse("malformed_request", "operation %d: expected %s, got %s", i, forms(kinds), brief(op))
    elseif math_type(op[2]) ~= "integer" and type(op[2]) ~= "string" then
      refuse("malformed_request", "operation %d: expected a key that is an integer or a string, "
        .. "got %s", i, brief(op[2]))
    end
    if kind ~= "r" then
      has_write = true
      if type(op[3]) == "table" then
        intake.check_depth(op[3])
      end
    end
  end
  if has_write then
    intake.check_memory()
  end
end

local function append(list, element, i, key)
  if list == nil then
    list = {}
  elseif not json.is_array(list) then
    refuse("precondition_failed", "operation %d: key %s has no list but %s", i, brief(key),
      brief(list))
  end
  local longer = table.move(list, 1, #list, 1, json.array())
  longer[#longer + 1] = element
  return longer
end

--- Runs a transaction without changing anything. Each append copies its list.
-- @tparam {operation,...} operations as in a request
-- @tparam function get called with a key (an integer or a string), returns its value or nil
-- @tparam[opt] {string,...} kinds the operations that are allowed; default: all three
-- @treturn {operation,...} the operations with the values that were read, null for no value
-- @treturn {{key, value},...} the writes, each key once, in the order of their first writes
-- @raise error malformed_request for an operation of another form; precondition_failed for an
--   append to a value that is not a list
function txn.run(operations, get, kinds)
  if type(get) ~= "function" then
    expect.that("txn.run", get == nil or getmetatable(get) and getmetatable(get).__call,
      "a function from a key to its value", get)
  end
  txn.check(operations, kinds)
  local done, writes, own = json.array(), {}, {} -- own: key to its entry in `writes`
  for i = 1, #operations do
    local op = operations[i]
    local kind, key, value = op[1], op[2], op[3]
    local write, old = own[key], nil
    if write then
      old = write[2]
    elseif kind ~= "w" then
      old = get(key)
    end
    if kind == "r" then
      done[i] = json.array({ kind, key, old == nil and null or old })
    else
      done[i] = op
      value = kind == "append" and append(old, value, i, key) or value
      if write then
        write[2] = value
      else
        write = { key, value }
        own[key], writes[#writes + 1] = write, write
      end
    end
  end
  return done, writes
end

return txn
