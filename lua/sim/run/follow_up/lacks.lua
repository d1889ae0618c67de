--- Tells a missing result from a wrong one.

local finding = require "sim.verdict.finding"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"

local lacks = {}

-- The defects, and the errors of kafka's checker, that only say what a node lacks in the end.
local LACKS = { "hidden messages", "lost commits", "unseen", "lost-write" }

---@param found sim.Finding
---@return boolean
function lacks.may_be(found)
  return finding.refutes_history(found) or found.code == "diverged"
    or found.code == "defect" and lists.contains(LACKS, found.location)
end

--- Whether a finding may only mean that values are missing in the end. A stale read of seq-kv is a
--- matter of chance, which time does not change. A workload without `is_behind` cannot tell, so
--- Maelstrom's get the benefit of the doubt, and others in the runs around slow timers.
---@param run sim.Run
---@param found sim.Finding?
---@return boolean
function lacks.values(run, found)
  if run.stale_reads or not (found and lacks.may_be(found)) then
    return false
  elseif not run.rules.is_behind then
    local is_wrong = lists.find(found.evidence.symptoms or {}, function(symptom)
      return not lists.contains(LACKS, symptom)
    end)
    local may_be_late = run.opts.idle ~= nil or (run.policy == "maelstrom" and not is_wrong)
    local reads_in_the_end = run.rules.final ~= nil or found.code == "diverged"
    return may_be_late and reads_in_the_end
  end
  return run.rules.is_behind(histories.for_checker(run.history))
end

return lacks
