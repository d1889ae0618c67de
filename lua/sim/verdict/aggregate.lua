--- Decides the mark of many seeds, for `explore`, `challenge` and `compare`.

local marks = require "sim.verdict.marks"

---@alias sim.SeriesCode "failure"|"interrupted"|"cannot judge"|"too little"|"doubt"|"valid"

---@class (exact) sim.Tally
---@field passed integer seeds
---@field failed integer
---@field unknown integer
---@field is_interrupted boolean?
---@field is_limited boolean? a limit of ours kept some seed from being judged
---@field is_empty boolean? the seeds had no operations
---@field has_doubt boolean?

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
  elseif tally.is_limited then
    return "UNKNOWN", "cannot judge"
  elseif tally.passed == 0 or tally.is_empty then
    return "UNKNOWN", "too little"
  elseif tally.has_doubt then
    return "DOUBT", "doubt"
  elseif tally.unknown > tally.passed then
    return "DOUBT", "too little"
  end
  return "VALID", "valid"
end

--- The verdict that stands for two seeds: the worse one, or else that of the lower seed.
---@param a sim.Verdict
---@param b sim.Verdict
---@return sim.Verdict
function aggregate.worse(a, b)
  local is_first = marks.is_worse(a.mark, b.mark) or a.mark == b.mark and a.seed <= b.seed
  return is_first and a or b
end

return aggregate
