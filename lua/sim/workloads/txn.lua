--- The common part of the transaction workloads: clients send a list of micro-operations, and get
-- it back with the reads filled in.
--
-- As in Elle's generators, a transaction has 1 to --max-txn-length micro-operations; which keys
-- they read and write is up to sim.workloads.key_pool.
-- @module sim.workloads.txn

local checker = require "sim.checkers.txn"
local json = require "hearsay.json"
local key_pool = require "sim.workloads.key_pool"
local lists = require "sim.lists"
local schema = require "sim.schema"
local value = require "sim.checkers.value"

local txn = {}

-- Reads of all keys that the history names, in transactions that are as long as those of the load.
local function read_all(history, opts)
  local keys, is_known, at = {}, {}, 0
  for _, op in ipairs(history) do
    for _, micro in ipairs(op.value) do
      local mark = value.text(micro[2])
      if not is_known[mark] then
        is_known[mark] = true
        keys[#keys + 1] = micro[2]
      end
    end
  end
  return function()
    local list = {}
    for i = at + 1, math.min(at + opts.max_txn_length, #keys) do
      list[#list + 1] = { "r", keys[i], json.null }
    end
    at = at + #list
    if list[1] then
      return "txn", list
    end
  end
end

local function shown(op)
  return lists.map(op.result, function(micro) return { micro[2], micro[3] } end)
end

--- Makes a workload. `write` is the micro-operation that writes: "w", or "append" for lists.
function txn.workload(write)
  local is_list = write == "append"
  local shown_by_read = is_list and schema.list(schema.any) or schema.any
  local micros = schema.list(schema.either(
    schema.tuple(schema.exactly("r"), schema.any, shown_by_read),
    schema.tuple(schema.exactly(write), schema.any, schema.any),
    ('["r", key, %s] or ["%s", key, value]'):format(is_list and "list" or "value", write)))
  return {
    operations = {
      txn = {
        value = micros,
        request = function(list) return { txn = list } end,
        reply = { txn = micros },
      },
    },
    is_patient = true,
    contents = { noun = "key", operations = read_all, shown = shown },
    generator = function(opts, random)
      local draw = key_pool.new(opts, random)
      return function()
        local list = {}
        for i = 1, random:upto(opts.max_txn_length) do
          local key, v = draw()
          list[i] = { v and write or "r", key, v or json.null }
        end
        return "txn", list
      end
    end,
    check = function(history, opts) return checker.check(history, opts, is_list) end,
    words = require "sim.workloads.txn_words",
  }
end

return txn
