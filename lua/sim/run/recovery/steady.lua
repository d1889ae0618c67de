--- Waits until no server program has exited for a few seconds. If a program still keeps exiting at
--- the deadline, its node is reported as stuck.

local culprits = require "sim.run.recovery.culprits"
local exit_warnings = require "sim.run.exit_warnings"
local loop = require "sim.run.ending.loop"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"

---@param run sim.Driver
return function(run)
  -- Without a fault, an exit with an error is a finding already.
  if not (timeline.effective(run)[1] or (culprits.recent_exit(run) or {}).is_clean) then
    return
  end
  loop.until_good(run, { seconds = timing.grace(run), pause = culprits.STEADY,
    look = function() return not culprits.recent_exit(run) end })
  local exit = culprits.recent_exit(run)
  if exit then
    local text = ("never recovers: %g s after the %s it still %s%s"):format(timing.grace(run),
      timeline.effective(run)[1] and "last fault" or "load", exit.how, exit_warnings.quote(exit))
    run:add_stuck(exit.node, roles.label(run.opts.roles, exit.node) .. " " .. text, text)
  end
end
