--- Finds servers that have not fully recovered. Those that are stuck are a problem.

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
