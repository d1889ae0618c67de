--- Distinguishes a missing result, which more time might bring, from a wrong result.

local finding = require "sim.verdict.finding"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"
local policy = require "sim.verdict.policy"

local lacks = {}

-- The names of the defects and kafka errors that mean missing data, as opposed to wrong data.
local LACKS = { "hidden messages", "lost commits", "unseen", "lost-write" }

-- The names of the defects that clients have seen happen, so that no later event can explain them.
local WRONGS = { "invented values", "values twice", "refused values", "wrong replies",
  "malformed replies", "second replies" }

---@param found sim.Finding
---@return boolean
function lacks.may_be(found)
  return finding.refutes_history(found) or found.code == "diverged"
    or found.code == "defect" and lists.contains(LACKS, found.location)
end

--- Returns the first defect that fails a run, and that no later event can explain.
---@param run sim.Run
---@param findings sim.Finding[]
---@return sim.Finding?
function lacks.wrong_result(run, findings)
  return policy.of(run).defect ~= "DEFECT" and lists.find(findings, function(found)
    return found.code == "defect" and lists.contains(WRONGS, found.location)
  end) or nil
end

--- Whether a finding might only mean that values had not arrived by the end of the run. It is false
--- after a stale read from seq-kv, which is random and would not change with more time.
---
--- Normally the workload's `is_behind` decides. Without that function we guess. Values may be late
--- in any run with --idle, and in one of Maelstrom's workloads if no result was wrong.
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
