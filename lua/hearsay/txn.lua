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

local FORMS = {
  r = '["r", key, null]', w = '["w", key, value]', append = '["append", key, element]',
}

local function refuse(name, format, ...)
  error(errors.new(name, "txn: " .. format:format(...)), 0)
end

--- Checks the form of a transaction that runs later.
-- @tparam {operation,...} operations as in a request
-- @tparam[opt] {string,...} kinds the operations that are allowed; default: all three
-- @raise error malformed_request
function txn.check(operations, kinds)
  expect.that("txn.check", kinds == nil or expect.is_list(kinds), "a list of kinds", kinds)
  local forms, is_allowed = {}, {}
  for i, kind in ipairs(kinds or { "r", "w", "append" }) do
    expect.that("txn.check", FORMS[kind], 'the kind "r", "w" or "append"', kind)
    forms[i], is_allowed[kind] = FORMS[kind], true
  end
  local expected = table.concat(forms, " or ")
  if not json.is_array(operations) then
    refuse("malformed_request", "expected a list of %s, got %s", expected, brief(operations))
  end
  for i, op in ipairs(operations) do
    local is_form = json.is_array(op) and #op == 3 and is_allowed[op[1]]
    if not is_form or (op[1] == "r" and op[3] ~= json.null) then
      refuse("malformed_request", "operation %d: expected %s, got %s", i, expected, brief(op))
    elseif math.type(op[2]) ~= "integer" and type(op[2]) ~= "string" then
      refuse("malformed_request", "operation %d: expected a key that is an integer or a string, "
        .. "got %s", i, brief(op[2]))
    end
    if op[1] ~= "r" then
      intake.check_depth(op[3])
      intake.check_memory()
    end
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
  expect.that("txn.run", get == nil or type(get) == "function" or getmetatable(get)
    and getmetatable(get).__call, "a function from a key to its value", get)
  txn.check(operations, kinds)
  local done, writes, own = json.array(), {}, {} -- own: key to its entry in `writes`
  local function read(key)
    if own[key] then
      return own[key][2]
    end
    return get(key)
  end
  for i, op in ipairs(operations) do
    local kind, key, value = table.unpack(op)
    if kind == "r" then
      value = read(key)
      done[i] = json.array({ kind, key, value == nil and json.null or value })
    else
      done[i] = op
      value = kind == "append" and append(read(key), value, i, key) or value
      if not own[key] then
        own[key] = { key }
        writes[#writes + 1] = own[key]
      end
      own[key][2] = value
    end
  end
  return done, writes
end

return txn
