--- Finds messages that had no handler, or lacked a field that their handler declares.

local refusals = require "sim.diagnosis.refusals"
local warnings = require "sim.base.warnings"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  for _, code in ipairs({ refusals.NO_HANDLER, refusals.BAD_FIELD }) do
    local warning = warnings.find(run.warnings, code) ---@type sim.Warning?
    if warning then
      report(code --[[@as sim.Code]], { node = warning.node, time = warning.time,
        evidence = { warning = warning, summary = warning.summary } })
    end
  end
end
