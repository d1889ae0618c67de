--- Finds servers that work after the faults, but have not fully recovered. A stuck server is a
--- problem of the run, which sim.verdict.detect.crashes reports.

local incidents = require "sim.record.incidents"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local incident = incidents.first(run, "degraded")
  if incident then
    report("degraded", { node = incident.node, time = incident.time,
      evidence = { incident = incident, summary = incident.summary } })
  end
end
