--- Finds an interrupt, and the simulator limits that a run has hit (see sim.diagnosis.our_limits).

local incidents = require "sim.record.incidents"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  if run.interrupted then
    report("interrupted", {})
  end
  for _, limit in ipairs(incidents.all(run, "limit")) do
    report("cannot judge", { node = limit.node, time = limit.time, location = limit.name,
      evidence = { incident = limit, excuses = limit.excuses } })
  end
end
