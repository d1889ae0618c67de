--- Finds a violated invariant after which the run continued. With --strict, a violation ends the
--- run, and sim.verdict.detect.crashes reports it.

local incidents = require "sim.record.incidents"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local incident = incidents.first(run, "broken fact")
  if incident then
    local summary = incident.summary or incident.node .. " breaks a fact"
    report("broken fact", { node = incident.node, time = incident.time, location = incident.rule,
      evidence = { incident = incident, summary = summary,
        defect = { kind = incidents.label(incident), summary = summary } } })
  end
end
