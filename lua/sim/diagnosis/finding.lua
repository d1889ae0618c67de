--- What `explore` and `shrink` count as a failure of a run.

local workloads = require "sim.workloads"

local finding = {}

--- The kind of a finding, and of the warning behind it, when a script raised an error.
finding.SCRIPT_ERROR = "script errors"

--- Returns the first error that a node raised in a run, or nil.
---@param run table see sim.run.runner
---@return table? warning see sim.base.warnings
function finding.script_error(run)
  for _, warning in ipairs(run.warnings) do
    if warning.kind == finding.SCRIPT_ERROR then
      return warning
    end
  end
end

--- Says why the checker's errors prove nothing about the nodes; nil if they do, or if it has none.
---@param run table see sim.run.runner
---@return string?
function finding.excuse(run)
  local excuse = run.details.failing == "workload" and workloads.get(run.workload).excuse
  return excuse and excuse(run.results.workload) or nil
end

--- Returns the check that a run fails, or nil. A defect counts even when Maelstrom accepts the run.
-- "stats" means only that no operation of some kind succeeded, which a fault can cause.
---@param run table see sim.run.runner
---@return string? kind a part of the verdict (see sim.run.results), the rule of a problem, or the
---  kind of a defect
function finding.kind(run)
  local failing, problem, defects = run.details.failing, run.problems[1], run.results.defects
  if run.results["cannot-judge"] then
    return nil
  elseif problem and problem.rule then
    return problem.rule
  elseif finding.excuse(run) then
    return problem and "exceptions" or defects and defects[1].kind
  elseif defects and (not failing or failing == "stats" or failing == "defects") then
    return defects[1].kind
  end
  return failing
end

--- The verdict of a run in a search. Faults may keep every operation of some kind from succeeding,
--- and a short run may have too little to judge.
---@param run sim.Run
---@return boolean|"unknown"
function finding.verdict(run)
  local valid, kind = run.results["valid?"], finding.kind(run)
  if valid == false and (not kind or kind == "stats") then
    return "unknown"
  end
  return valid
end

return finding
