--- Runs transactions, which are lists of operations.
--
--     local node = require "hearsay"
--     local txn = require "hearsay.txn"
--
--     local state = {}
--
--     node.on("txn", function(msg) -- test it with -w txn-rw-register --node-count 1
--       local done, writes = txn.run(msg.body.txn, function(key) return state[key] end)
--       for _, write in ipairs(writes) do
--         state[write[1]] = write[2]
--       end
--       return { type = "txn_ok", txn = done }
--     end)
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
local codes = require "hearsay.codes"
local core = require "hearsay.txn_core"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"

local txn = {}

local is_array, type = json.is_array, type

local BITS, ALL_BITS = { r = 1, w = 2, append = 4 }, 7 -- of the kinds, as in core/bind/txn.c

local FORMS = {
  r = '["r", key, null]', w = '["w", key, value]', append = '["append", key, element]',
}

local function refuse(name, format, ...)
  codes.refuse(errors.new(name, "txn: " .. format:format(...)))
end

-- Returns the bits of the allowed kinds of operations.
local function allowed(kinds)
  if type(kinds) ~= "table" or kinds[1] == nil then
    expect.that("txn.check", expect.is_list(kinds), "a list of kinds", kinds)
  end
  local bits = 0
  for i = 1, #kinds do
    local bit = BITS[kinds[i]]
    if not bit then
      expect.that("txn.check", false, 'the kind "r", "w" or "append"', kinds[i])
    end
    bits = bits | bit
  end
  return bits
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
  local bits = kinds == nil and ALL_BITS or allowed(kinds)
  if not is_array(operations) then
    refuse("malformed_request", "expected a list of %s, got %s", forms(kinds), brief(operations))
  end
  local found, i = core.check(operations, bits, intake.check_depth)
  if found == "writes" then
    intake.check_memory()
  elseif found == "form" then
    refuse("malformed_request", "operation %d: expected %s, got %s", i, forms(kinds),
      brief(operations[i]))
  elseif found == "key" then
    refuse("malformed_request", "operation %d: expected a key that is an integer or a string, "
      .. "got %s", i, brief(operations[i][2]))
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
  return core.run(operations, get, append)
end

return txn
