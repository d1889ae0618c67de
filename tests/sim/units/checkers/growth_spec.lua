-- #slow
-- The work of a checker must grow in proportion to a failing history. The work is counted in Lua
-- instructions, so the results do not depend on the machine.

local history = dofile("tests/sim/units/checkers/history.lua")
local json = require "hearsay.json"
local kafka_history = dofile("tests/sim/units/checkers/kafka_history.lua")

local SIZE, FACTOR = 60, 10 -- rounds of the short history, and how much longer the long history is
local ALLOWED = 1.5 * FACTOR -- leaves room for sorting
local ROUNDS_OF_KEY = 10 -- the workloads also move on to new keys

-- Returns the hundreds of instructions that a checker takes, and its result.
local function work_of(check, ops)
  local count, thread = 0, coroutine.create(check)
  debug.sethook(thread, function() count = count + 1 end, "", 100)
  local _, result = assert(coroutine.resume(thread, ops))
  return count, result
end

-- Makes a history from a function that returns the lines of round i.
local function kafka(round)
  return function(size)
    local lines = {}
    for i = 1, size do
      lines[i] = round(i):gsub("KEY", "k" .. i // ROUNDS_OF_KEY):gsub("%$(%d)", function(digit)
        return 10 * i + tonumber(digit)
      end)
    end
    return kafka_history.parse(table.concat(lines, "\n"))
  end
end

-- Makes a history from a function that adds the operations of round i.
local function rounds(round)
  return function(size)
    local h = history.new()
    for i = 1, size do
      round(h, 10 * i, i, i // ROUNDS_OF_KEY, size)
    end
    return h.ops
  end
end

local function txn(h, ms, node, steps)
  h:did(ms, node, "txn", steps, steps)
end

local function checker(name, ...)
  local check, options, is_list = require("sim.checkers." .. name).check, ...
  return function(ops) return check(ops, options, is_list) end
end

local SENDS = "n1 send KEY $0 @$0\nn1 send KEY $1 @$1\n"

local CASES = {
  { "kafka polls that skip after an empty poll", checker("kafka"), kafka(function()
    return SENDS .. "n2 poll KEY $1:$1\nn2 poll KEY"
  end) },
  { "kafka commits that go backwards", checker("kafka"), kafka(function(i)
    return SENDS .. "n2 poll KEY $1:$1 commit KEY=$1\n"
      .. ("n2 assign KEY list KEY=%s\n"):format(i % 2 == 0 and "$1" or "0"):rep(3)
  end) },
  { "one kafka message at every offset", checker("kafka"), kafka(function(i)
    return (i == 1 and "n1 send a 7 @0\n" or "") .. "n2 poll a $0:7 $1:7 $2:7 $3:7"
  end) },
  { "every kafka message at one offset", checker("kafka"), kafka(function()
    return "n1 send a $0 @0\nn2 poll a 0:$0"
  end) },
  { "wrong echoes", checker("echo"), rounds(function(h, ms, i)
    h:did(ms, "n1", "echo", i, -i)
  end) },
  { "repeated ids", checker("unique_ids"), rounds(function(h, ms, i)
    h:did(ms, "n1", "generate", nil, i // 2)
  end) },
  { "a counter with unanswered adds", checker("counter"), rounds(function(h, ms, i)
    h:info(h:invoke(ms, "n1", "add", i % 5), ms + 1)
    h:did(ms + 2, "n1", "read", nil, -1).final = true
  end) },
  -- A read of a set stands for all elements, so the number of reads is the same at both sizes.
  { "a set that loses elements", checker("set_full"), rounds(function(h, ms, i, _, size)
    h:did(ms, "n1", "add", i)
    if 5 * i % size == 0 then
      h:did(ms + 2, "n2", "read", nil, { i, i })
    end
  end) },
  { "stale reads of registers", checker("linearizable"), rounds(function(h, ms, i, key)
    h:did(ms, "n1", "write", { key = key, value = i })
    h:did(ms + 2, "n2", "read", { key = key }, i - 1)
  end) },
  { "write skew between registers", checker("txn"), rounds(function(h, ms, i, key)
    txn(h, ms, "n1", { { "r", key, json.null }, { "w", key + 1, 2 * i } })
    txn(h, ms + 2, "n2", { { "r", key + 1, json.null }, { "w", key, 2 * i + 1 } })
  end) },
  { "lists that lose appends", checker("txn", nil, true), rounds(function(h, ms, i, key)
    txn(h, ms, "n1", { { "append", key, 2 * i }, { "append", key + 1, 2 * i + 1 } })
    txn(h, ms + 2, "n2", { { "r", key, { 2 * i } }, { "r", key + 1, json.null } })
  end) },
}

describe("the work of a checker grows in proportion to a history with", function()
  for _, case in ipairs(CASES) do
    local name, check, make = table.unpack(case)
    it(name, function()
      check(make(1)) -- loads the modules
      local short = work_of(check, make(SIZE))
      local long, result = work_of(check, make(FACTOR * SIZE))
      assert.is_false(result["valid?"])
      assert(long < ALLOWED * short, ("the work grew %.1f times"):format(long / short))
    end)
  end
end)
