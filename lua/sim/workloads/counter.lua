--- Counters: nodes are given numbers to add, and each node shows their sum in the end. The workload
-- g-counter adds nothing below 0, pn-counter does.
--
-- As in Maelstrom, half of the operations are reads, and the others add -5 to 4. The generator of
-- g-counter leaves out the adds below 0, so a third of its operations are adds.
-- @module sim.workloads.counter

local checker = require "sim.checkers.counter"
local examples = require "sim.base.examples"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local workloads = require "sim.workloads"

local counter = {}

local LEAST, GREATEST = -5, 4
local POWERS = 8 -- of three
local SHOWN = 8 -- wrong reads, and intervals of acceptable values, on the screen

local function generator(only_grows)
  return function(_, random)
    local cards = {}
    for delta = LEAST, GREATEST do
      cards[#cards + 1] = { "read" }
      cards[#cards + 1] = (delta >= 0 or not only_grows) and { "add", delta } or nil
    end
    local deal = workloads.deck(cards, random)
    return function()
      return table.unpack(deal())
    end
  end
end

-- Adds 1, 3, 9, .., so that a lost add and a repeated one hardly ever cancel out, and an add of
-- unknown outcome excuses neither. The sum stays far below 2^31.
local function powers(only_grows)
  return function(_, random)
    local adds = 0
    return function()
      if random:upto(4) == 1 then
        return "read"
      end
      adds = adds + 1
      local sign = not only_grows and random:upto(2) == 1 and -1 or 1
      return "add", sign * math.tointeger(3 ^ ((adds - 1) % POWERS))
    end
  end
end

-- "12", "12 to 15 or 17"
local function acceptable_text(intervals)
  return format.list(intervals, SHOWN, function(interval)
    local low, high = format.whole(interval[1]), format.whole(interval[2])
    return low == high and low or low .. " to " .. high
  end, " or ")
end

local function adds_text(result)
  local text = format.count(result["acknowledged-count"], "acknowledged add")
  local indefinite = result["indefinite-count"]
  return indefinite == 0 and text
    or ("%s and up to %d with an unknown outcome"):format(text, indefinite)
end

local words = {
  good = function(result)
    local reads = #result["final-reads"]
    if reads == 0 then
      return "the sum was not checked: no final read succeeded"
    end
    return (reads == 1 and "the final read shows" or "all %s final reads show")
      :format(format.whole(reads)) .. " the sum of " .. adds_text(result)
  end,
  bad = function(result, wrong)
    wrong[#wrong + 1] = ("%s of %s wrong"):format(format.whole(result["error-count"]),
      format.count(#result["final-reads"], "final read"))
  end,
  explain = function(result, page)
    page:row("Expected", ("%s, the sum of %s."):format(acceptable_text(result.acceptable),
      adds_text(result)))
    local shown = examples(page, "Wrong", result.errors, function(wrong)
      return ("%s had %s at %s."):format(wrong.node, format.whole(wrong.value),
        format.seconds(wrong.time))
    end, SHOWN)
    if result["error-count"] > shown then
      page:row("", ("and %s more"):format(format.whole(result["error-count"] - shown)))
    end
  end,
}

local function is_refused(op)
  return op.f == "add" and op.error and op.error.definite
end

local function defects(result, proof)
  local history = proof.run.history
  local impossible = checker.impossible_reads(history)
  if impossible[1] then
    proof:defect("impossible reads", format.count(#impossible, "read shows", "reads show")
      .. " a sum that the adds cannot give")
    examples(proof, "Impossible", impossible, function(case)
      return ("%s had %s at %s, when the adds could only give %s."):format(case.op.node,
        format.whole(case.value), format.seconds(case.op.time),
        acceptable_text({ { case.low, case.high } }))
    end)
  end
  local rest = lists.filter(history, function(op) return not is_refused(op) end)
  local exact = result["valid?"] and #rest < #history and checker.check(rest)
  if exact and not exact["valid?"] then -- Maelstrom takes every error for an unknown outcome
    -- A refused add may have happened, or another one twice.
    proof:defect("refused adds", "a final read is not the sum of the adds that were accepted")
    examples(proof, "Wrong", exact.errors, function(wrong)
      return ("%s had %s at %s. Without the %s with a definite error, the sum is %s."):format(
        wrong.node, format.whole(wrong.value), format.seconds(wrong.time),
        format.count(#history - #rest, "add"), acceptable_text(exact.acceptable))
    end, 1)
  end
end

-- Whether adds that are still under way could make a wrong final read right.
local function is_behind(only_grows)
  return function(history)
    local result = checker.check(history)
    local most = result.acceptable[#result.acceptable][2]
    return lists.find(result.errors, function(wrong)
      return not only_grows or wrong.value < most
    end) ~= nil
  end
end

-- With adds below 0, a late one could hide a new one.
local GROWTH = { f = "add", value = 1,
  shows = function(_, before, after) return after > before end }

--- Makes a workload. If it `only_grows`, nothing below 0 is added.
function counter.new(only_grows)
  return {
    operations = {
      add = {
        value = schema.integer,
        request = function(delta) return { delta = delta } end,
        reply = {},
      },
      read = { reply = { value = schema.integer } },
    },
    generator = generator(only_grows),
    styles = { powers = powers(only_grows) },
    final = workloads.once("read"),
    is_behind = is_behind(only_grows),
    new_work = only_grows and GROWTH or nil,
    checks_probes = true,
    is_vague = true,
    contents = workloads.one_read("value", function(op) return { { "sum", op.result } } end),
    check = checker.check,
    defects = defects,
    words = words,
  }
end

return counter
