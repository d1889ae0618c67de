--- Repeats a run while recording its messages and the lines that its scripts execute.

local lists = require "sim.base.lists"
local runs = require "sim.run"

local recording = {}

--- Whether any node of a run is a Lua script, whose executed lines the simulator can record.
---@param opts sim.Description
---@return boolean
function recording.has_scripts(opts)
  return lists.find(opts.engine.parts or { opts.engine }, function(engine)
    return engine.is_script
  end) ~= nil
end

--- Repeats a run while recording its messages and the lines that its scripts execute. Recording
--- lines needs a debug hook, which shifts Lua's memory allocations (core/sim/recorder/steps.h). If
--- that changes the run, as it can under `low-memory`, the run is repeated without the hook.
---@param first sim.Run
---@param effort integer? a factor for the limits on how much is recorded; default 1
---@return sim.Run? run # the repeated run, whose world the caller must close
---@return string? why # the reason why it could not run
function recording.repeat_run(first, effort)
  local function record(has_lines)
    return runs.reopen(first, {
      on_world = function(world) world:record_steps(has_lines, effort or 1) end,
      on_start = function(world) world:journal() end }) -- the first call enables the journal
  end
  local run, why = record(true)
  if run and not run.interrupted and run.fingerprint ~= first.fingerprint
    and recording.has_scripts(first.opts) then
    local _ <close> = run.world
    run, why = record(false)
  end
  return run, why
end

return recording
