--- Finds a broken fact after which the run went on. With --strict it is a problem instead.

local warnings = require "sim.base.warnings"

---@param run sim.Run
---@param report sim.Report
return function(run, report)
  local warning = warnings.find(run.warnings, "broken facts") ---@type sim.Warning?
  if warning then
    local summary = warning.summary or warning.node .. " breaks a fact"
    report("broken fact", { node = warning.node, time = warning.time, location = warning.rule,
      evidence = { warning = warning, summary = summary,
        defect = { kind = warning.kind, summary = summary } } })
  end
end
