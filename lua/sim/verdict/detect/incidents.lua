--- Reports the incidents that need no further analysis, such as a message without a handler. Each
--- becomes the finding with the same name, whose record has the trait "incident".

local codes = require "sim.verdict.codes"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

local KINDS = lists.map(codes, function(record)
  return lists.contains(record.traits or {}, "incident") and record.code or nil
end)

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
