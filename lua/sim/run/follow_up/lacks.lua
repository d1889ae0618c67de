--- Distinguishes a missing result, which more time might bring, from a wrong result.

local finding = require "sim.verdict.finding"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"

local lacks = {}

-- These defects, and these errors of the kafka checker, only mean that a node lacks data in the
-- end.
local LACKS = { "hidden messages", "lost commits", "unseen", "lost-write" }

---@param found sim.Finding
---@return boolean
function lacks.may_be(found)
  return finding.refutes_history(found) or found.code == "diverged"
    or found.code == "defect" and lists.contains(LACKS, found.location)
end

--- Whether a finding may only mean that values had not arrived by the end of the run. A stale read
--- from seq-kv does not count, since it is random and more time would not change it. If the
--- workload has no `is_behind` we cannot be sure. We then assume so for Maelstrom's workloads,
--- unless they show a wrong result, and for any workload in a run with --idle.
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
