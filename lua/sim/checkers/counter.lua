--- Checks that a counter ends with the sum of its adds, as Maelstrom does for g-counter and
-- pn-counter.
-- @module sim.checkers.counter

local value = require "sim.base.value"

local counter = {}

-- Extends a set of possible sums by an add of `delta` that may or may not have taken effect. A set
-- is an ascending list of intervals {low, high}. For example, {{0, 1}} and a delta of 5 give {{0,
-- 1}, {5, 6}}.
---@param intervals integer[][]
---@param delta integer
---@return integer[][]
local function with_or_without(intervals, delta)
  local all, joined = {}, value.array({})
  for _, interval in ipairs(intervals) do
    all[#all + 1] = interval
    all[#all + 1] = { interval[1] + delta, interval[2] + delta }
  end
  table.sort(all, function(a, b) return a[1] < b[1] end)
  for _, interval in ipairs(all) do
    local last = joined[#joined]
    if last and interval[1] <= last[2] + 1 then
      last[2] = math.max(last[2], interval[2])
    else
      joined[#joined + 1] = value.array({ interval[1], interval[2] })
    end
  end
  return joined
end

--- Judges a history. Each final read must show the sum of all acknowledged adds, plus any subset of
--- the adds whose outcome is unknown. Earlier reads may show anything. As in Maelstrom, a run
--- without a final read is valid.
---@param history table[] the operations. The `value` of an "add" is its delta, and the `result` of
---   a "read" is the sum
---@return table # the results, with Maelstrom's keys. `acceptable` lists the correct sums as
---   intervals [low, high], `final-reads` lists the sums that were read, and `errors` lists the
---   wrong final reads. The other keys are totals, such as `acknowledged-count`
function counter.check(history)
  local sum, acknowledged, indefinite, reads = 0, 0, {}, {}
  for _, op in ipairs(history) do
    if op.f == "add" and op.outcome == "ok" then
      sum, acknowledged = sum + op.value, acknowledged + 1
    elseif op.f == "add" and op.outcome ~= "fail" then
      indefinite[#indefinite + 1] = op.value
    elseif op.f == "read" and op.final and op.outcome == "ok" then
      reads[#reads + 1] = op
    end
  end
  local acceptable = value.array({ value.array({ sum, sum }) })
  for _, delta in ipairs(indefinite) do
    acceptable = with_or_without(acceptable, delta)
  end
  local final_reads, errors = value.array({}), value.array({})
  for i, op in ipairs(reads) do
    local is_right = false
    for _, interval in ipairs(acceptable) do
      is_right = is_right or interval[1] <= op.result and op.result <= interval[2]
    end
    final_reads[i] = op.result
    errors[#errors + 1] = not is_right and { value = op.result, node = op.node,
      process = op.process, time = op.complete_us * 1000 } or nil
  end
  return {
    ["valid?"] = #errors == 0,
    ["acknowledged-count"] = acknowledged,
    ["acknowledged-sum"] = sum,
    ["indefinite-count"] = #indefinite,
    acceptable = acceptable,
    ["final-reads"] = final_reads,
    ["error-count"] = #errors,
    errors = errors,
  }
end

--- Finds reads whose value is too low or too high for the adds that began before the read ended.
--- For example, after adds of 2 and -1, a read must be between -1 and 2. It skips the final reads,
--- because counter.check judges those, as Maelstrom does.
---@param history table[]
---@return table[] # a record for each such read: its `value`, the bounds `low` and `high`, and `op`
function counter.impossible_reads(history)
  local began, lows, highs, cases = {}, { [0] = 0 }, { [0] = 0 }, {}
  for _, op in ipairs(history) do
    if op.f == "add" then
      local at = #began + 1
      began[at] = op.invoke_index
      lows[at] = lows[at - 1] + math.min(op.value, 0)
      highs[at] = highs[at - 1] + math.max(op.value, 0)
    end
  end
  local before = 0 -- the number of adds that began before the read
  for _, op in ipairs(history) do
    before = before + (op.f == "add" and 1 or 0)
    if op.f == "read" and op.outcome == "ok" and not op.final then
      local at = before
      while began[at + 1] and began[at + 1] < op.complete_index do
        at = at + 1
      end
      if op.result < lows[at] or op.result > highs[at] then
        cases[#cases + 1] = { value = op.result, low = lows[at], high = highs[at],
          op = { process = op.process, node = op.node, time = op.complete_us * 1000 } }
      end
    end
  end
  return cases
end

return counter
