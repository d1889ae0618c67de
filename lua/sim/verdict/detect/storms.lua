--- Finds a storm of retries after which the run continued. A storm that ends the run is reported by
--- sim.verdict.detect.crashes instead.

local incidents = require "sim.record.incidents"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local incident = incidents.first(run, "endless retries")
  if incident and incident.summary then
    report("endless retries", { node = incident.node, time = incident.time,
      evidence = { incident = incident, summary = incident.summary } })
  end
end
