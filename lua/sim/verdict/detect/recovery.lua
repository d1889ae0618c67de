--- Finds servers that work after the faults, but have not fully recovered. A server that stays
--- stuck is reported by sim.verdict.detect.crashes instead.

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
