--- Finds the exits of a server's programs that `restart` has covered (sim.run.servers.exits).

local warnings = require "sim.base.warnings"

--- The causes that are not expected, see sim.ExitCause.
---@alias sim.JudgedCause "fault"|"none"|"memory"

---@type table<sim.JudgedCause, sim.Code>
local CODES = { fault = "restarted", none = "exited", memory = "exited" }

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local warning = warnings.find(run.warnings, "restarts") ---@type sim.Warning?
  if warning and CODES[warning.cause] then
    report(CODES[warning.cause], { node = warning.node, time = warning.time,
      evidence = { warning = warning, summary = warning.summary } })
  end
end
