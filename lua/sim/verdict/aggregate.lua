--- Combines the verdicts of many seeds into one, for `explore`, `challenge` and `compare`.

local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"

---@alias sim.SeriesCode
---| "failure"
---| "interrupted"
---| "checker failed"
---| "cannot judge"
---| "too little"
---| "doubt"
---| "incomplete"
---| "valid"

---@class (exact) sim.Tally
---@field passed integer the number of seeds that passed
---@field failed integer
---@field unknown integer
---@field is_interrupted boolean?
---@field is_limited boolean? true if a simulator limit kept some seed from being judged
---@field is_empty boolean? true if the seeds had no operations
---@field has_doubt boolean?
---@field has_checker_failed boolean? true if a checker raised an error
---@field needs_all boolean? true if one unknown seed makes the result unknown, as in a challenge
---@field is_incomplete boolean? true if the search has not tried everything that it had to try

---@class sim.AggregateModule
local aggregate = {}

---@param tally sim.Tally
---@return sim.Mark
---@return sim.SeriesCode
function aggregate.decide(tally)
  if tally.failed > 0 then
    return "INVALID", "failure"
  elseif tally.is_interrupted then
    return "UNKNOWN", "interrupted"
  elseif tally.has_checker_failed then
    return "UNKNOWN", "checker failed"
  elseif tally.is_limited then
    return "UNKNOWN", "cannot judge"
  elseif tally.passed == 0 or tally.is_empty or tally.needs_all and tally.unknown > 0 then
    return "UNKNOWN", "too little"
  elseif tally.has_doubt then
    return "DOUBT", "doubt"
  elseif tally.unknown > tally.passed then
    return "DOUBT", "too little"
  elseif tally.is_incomplete then
    return "DOUBT", "incomplete"
  end
  return "VALID", "valid"
end

--- Combines results that must all be valid. Returns false if any is invalid, true if all are valid,
--- and otherwise "unknown". An empty list gives "unknown".
---@param parts sim.Validity[]
---@return sim.Validity
function aggregate.all(parts)
  local function count(valid)
    return #lists.map(parts, function(part) return part == valid or nil end)
  end
  return marks.validity((aggregate.decide({ passed = count(true), failed = count(false),
    unknown = count("unknown"), needs_all = true })))
end

--- Combines results of which one valid result is enough. Returns true if any is valid, or else
--- "unknown" if any is unknown, or else false.
---@param parts sim.Validity[]
---@return sim.Validity
function aggregate.any(parts)
  return lists.contains(parts, true) or lists.contains(parts, "unknown") and "unknown"
end

--- Chooses the verdict that represents two seeds: the worse verdict, or on a tie the verdict of the
--- lower seed.
---@param a sim.Verdict
---@param b sim.Verdict
---@return sim.Verdict
function aggregate.worse(a, b)
  local is_first = marks.is_worse(a.mark, b.mark) or a.mark == b.mark and a.seed <= b.seed
  return is_first and a or b
end

return aggregate
