--- Finds the workload of a run before it starts: that of -w, or the one that fits a script.

local description = require "sim.options.description"
local probe = require "sim.program.probe"
local workloads = require "sim.workloads"

---@param run sim.Description
---@return string? # the run's workload, or nil if it is not known before the run starts
return function(run)
  if run.workload or not run.engine.is_script then
    return run.workload
  end
  local script = probe(description.command(run), run.program.limits)
  return script and (workloads.infer(script.types))
end
