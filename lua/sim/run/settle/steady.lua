--- Waits until no program of a server has exited for a while. One that keeps exiting is stuck.

local culprits = require "sim.run.settle.culprits"
local exit_warnings = require "sim.run.exit_warnings"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"

---@type sim.Check
return {
  applies = function(run) -- without a fault, an exit with an error is a finding already
    return run.cluster.servers
      and (timeline.struck(run)[1] or (culprits.recent_exit(run) or {}).is_clean)
  end,
  pause = culprits.STEADY,
  attempt = function(run) return not culprits.recent_exit(run) end,
  finish = function(run, progress)
    local exit = culprits.recent_exit(run)
    if exit then
      local text = ("never returns: %g s after the %s it still %s%s"):format(progress.seconds,
        timeline.struck(run)[1] and "last fault" or "load", exit.how, exit_warnings.quote(exit))
      run:add_stuck(exit.node, roles.label(run.opts.roles, exit.node) .. " " .. text, text)
    end
  end,
}
