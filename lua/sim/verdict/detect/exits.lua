--- Finds the unexpected exits of programs after which the run continued.

local exits = require "sim.verdict.exits"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  for _, group in ipairs(exits.groups(run)) do
    local exit = exits.worst(group.list)
    if exit and exit.code then
      local time_us = exit.event.time_us - run.start_us
      report(exit.code, { node = exit.event.node, time = time_us >= 0 and time_us * 1000 or nil,
        evidence = { exit = exit, group = group.kind } })
    end
  end
end
