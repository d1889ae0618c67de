--- Finds a storm of retries that the run outlived. A storm that ends the run is a problem.

local retries = require "sim.services.retries"
local warnings = require "sim.base.warnings"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local warning = warnings.find(run.warnings, retries.KIND) ---@type sim.Warning?
  if warning and warning.summary then
    report("endless retries", { node = warning.node, time = warning.time,
      evidence = { warning = warning, summary = warning.summary } })
  end
end
