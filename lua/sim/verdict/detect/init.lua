--- Turns a run into findings. Detectors should read only what a stored run contains, so that
--- `check` gets the same findings as the live run.

local finding = require "sim.verdict.finding"

--- The results of all checkers for one history.
---@class (exact) sim.Checked
---@field workload table
---@field details table the second result of the workload's checker
---@field stats table
---@field availability table
---@field converged table?

---@alias sim.Report fun(code: sim.Code, seen: sim.Detected)
---@alias sim.Detector fun(run: sim.Run, report: sim.Report, checked: sim.Checked)

---@type sim.Detector[]
local DETECTORS = {
  (require "sim.verdict.detect.limits"),
  (require "sim.verdict.detect.facts"),
  (require "sim.verdict.detect.crashes"),
  (require "sim.verdict.detect.exits"),
  (require "sim.verdict.detect.history"),
  (require "sim.verdict.detect.misnamed"),
  (require "sim.verdict.detect.defects"),
  (require "sim.verdict.detect.storms"),
  (require "sim.verdict.detect.incidents"),
  (require "sim.verdict.detect.silence"),
  (require "sim.verdict.detect.logs"),
}

---@param run sim.Run
---@param checked sim.Checked
---@return sim.Finding[] # the findings, in order of precedence
return function(run, checked)
  local findings = {}
  ---@type sim.Report
  local function report(code, seen)
    table.insert(findings, finding.new(code, seen))
  end
  for _, detect in ipairs(DETECTORS) do
    detect(run, report, checked)
  end
  return finding.sorted(findings)
end
