--- Checkers judge a history: the list of a run's operations, in the order in which they began.
--
-- sim.workloads.fields describes the fields of an operation, under `op`.
--
-- A checker is a module with `check(history, options)`. It returns a table for results.json, in
-- which `["valid?"]` is true, false or "unknown". It may return a second table with details that do
-- not belong there.
-- @module sim.checkers

local sorted = require "hearsay.sorted"
local user_code = require "sim.base.user_code"

local checkers = {}

local weights = { [true] = 0, unknown = 1, [false] = 2 }

--- Merges verdicts: false if one of them is, else "unknown" if one of them is, else true.
function checkers.merge_valid(verdicts)
  local worst = true
  for _, verdict in ipairs(verdicts) do
    local weight = weights[verdict]
    if not weight then
      error("checkers.merge_valid: not a verdict: " .. tostring(verdict), 2)
    elseif weight > weights[worst] then
      worst = verdict
    end
  end
  return worst
end

local function describe_failure(err)
  local traceback = debug.traceback(tostring(err), 2)
  local mistake = type(err) == "string" and user_code.explain(traceback)
  return { ["valid?"] = "unknown", error = mistake or traceback }
end

--- Runs several checkers over one history. If one raises an error, its result is unknown, with the
-- traceback as `error`; or for a user's checker, the message and the quoted line.
-- @tparam table by_name name to a function (history, options) that returns a result and details
-- @treturn table name to result, and the merged verdict as `["valid?"]`
-- @treturn table name to details
function checkers.compose(by_name, history, options)
  local results, details, verdicts = {}, {}, {}
  for i, name in ipairs(sorted.keys(by_name)) do
    local ok, result, detail = xpcall(by_name[name], describe_failure, history, options)
    if not ok and type(result) ~= "table" then -- out of memory, for which Lua calls no handler
      error(result, 0)
    end
    results[name] = result
    details[name] = type(detail) == "table" and detail or {}
    verdicts[i] = result["valid?"]
  end
  results["valid?"] = checkers.merge_valid(verdicts)
  return results, details
end

return checkers
