--- Waits for the programs of servers to stop exiting.

local exit_warnings = require "sim.run.exit_warnings"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"

local exits = {}

local STEADY, PATIENCE = 5, 60 -- seconds

---@param run sim.Run
---@return sim.NodeEvent?
local function recent_exit(run)
  run.cluster:take_notes(run.opts.nodes)
  local recent = lists.find(timeline.moments(run.events, "exited"), function(moment)
    return moment.event.is_restarted and moment.state.is_set_up
      and run.world:now_us() - moment.event.time_us < STEADY * 1e6
  end)
  return recent and recent.event
end

---@param run sim.Run with all faults healed
function exits.await_steady(run)
  local seconds = math.max(run.opts.recovery or 0, PATIENCE)
  local limit_us = run.world:now_us() + seconds * 1e6
  while recent_exit(run) and run.faults[1] and not run.problems[1] do
    if run.world:now_us() >= limit_us then
      local exit = assert(recent_exit(run))
      local text = ("never returns: %g s after the last fault it still %s%s"):format(seconds,
        exit.how, exit_warnings.quote(exit))
      table.insert(run.problems, { node = exit.node, time = run:time_us() * 1000, text = text,
        rule = "stuck", code = "stuck",
        summary = roles.label(run.opts.roles, exit.node) .. " " .. text })
      return
    end
    run:wait(STEADY)
  end
end

return exits
