--- Finds the unexpected exits after which a run went on.

local exits = require "sim.verdict.exits"
local warnings = require "sim.base.warnings"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  for _, group in ipairs(exits.groups(run)) do
    local exit, warning = exits.worst(group.list), warnings.find(run.warnings, group.kind)
    if exit and exit.code then
      local time_us = exit.event.time_us - run.start_us
      report(exit.code, { node = exit.event.node, time = time_us >= 0 and time_us * 1000 or nil,
        evidence = { warning = warning, summary = warning and warning.summary } })
    end
  end
end
