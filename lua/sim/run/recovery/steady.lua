--- Waits until no server program has exited for a few seconds. If a program still keeps exiting at
--- the deadline, its node is reported as stuck.

local culprits = require "sim.run.recovery.culprits"
local exit_warnings = require "sim.run.exit_warnings"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"

---@param run sim.Driver
---@return boolean
local function attempt(run)
  return not culprits.recent_exit(run)
end

---@param run sim.Driver
---@param progress sim.Progress
local function finish(run, progress)
  local exit = culprits.recent_exit(run)
  if exit then
    local text = ("never recovers: %g s after the %s it still %s%s"):format(progress.seconds,
      timeline.effective(run)[1] and "last fault" or "load", exit.how, exit_warnings.quote(exit))
    run:add_stuck(exit.node, roles.label(run.opts.roles, exit.node) .. " " .. text, text)
  end
end

return { attempt = attempt, finish = finish }
