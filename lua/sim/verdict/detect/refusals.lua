--- Finds messages that had no handler, or lacked a field that their handler declares.

local incidents = require "sim.record.incidents"
local refusals = require "sim.diagnosis.refusals"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  for _, kind in ipairs(refusals.KINDS) do
    local incident = incidents.first(run, kind)
    if incident then
      report(kind --[[@as sim.Code]], { node = incident.node, time = incident.time,
        evidence = { incident = incident, summary = incident.summary } })
    end
  end
end
