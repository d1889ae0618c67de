--- Reports the incidents that need no further analysis, such as a message without a handler. Each
--- becomes a finding with the same name.

local fidelity = require "sim.diagnosis.fidelity"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local refusals = require "sim.diagnosis.refusals"

local KINDS = lists.append(lists.append({ "data race", "census failed" }, refusals.KINDS),
  fidelity.KINDS)

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  for _, kind in ipairs(KINDS) do
    local incident = incidents.first(run, kind)
    if incident then
      report(kind --[[@as sim.Code]], { node = incident.node, time = incident.time,
        evidence = { incident = incident, summary = incident.summary } })
    end
  end
end
