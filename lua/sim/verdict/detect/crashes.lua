--- Finds the problems that ended a run, and the uncaught errors after which a node continued.

local finding = require "sim.verdict.finding"
local incidents = require "sim.record.incidents"

local SOURCE_LINE = "[%w_.-]+%.%a+:%d+" -- matches the file and line in an error message

-- Returns the finding code for a problem. A problem without one, such as a node that a simulator
-- limit ended, gets "no answer".
---@param problem sim.Problem
---@return sim.Code
local function code_of(problem)
  if finding.is_code(problem.code) then
    return problem.code --[[@as sim.Code]]
  end
  return "no answer"
end

---@param code sim.Code
---@param problem sim.Problem
---@return string?
local function location_of(code, problem)
  if code == "broken fact" then
    return problem.rule
  elseif code == "stuck" then
    return nil
  end
  return (problem.crash or problem.text):match(SOURCE_LINE)
end

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local raised = incidents.first(run, "script error")
  for _, problem in ipairs(run.problems) do
    local code = code_of(problem)
    report(code, { node = problem.node, time = problem.time, location = location_of(code, problem),
      evidence = { problem = problem, summary = problem.summary or problem.headline } })
    if raised and (code == "script error" or problem.crash == raised.text
      or code == "endless loop" and problem.node == raised.node) then
      raised = nil -- the node ended with this error, so it is already reported
    end
  end
  if raised then
    local summary = ("script error on %s: %s"):format(raised.node, raised.text)
    report("script error", { node = raised.node, time = raised.time,
      location = raised.text:match(SOURCE_LINE), evidence = { incident = raised, summary = summary,
        defect = { kind = incidents.label(raised), summary = summary } } })
  end
end
