--- Waits until no program of a server has exited for a while. One that keeps exiting is stuck.

local exit_warnings = require "sim.run.exit_warnings"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local timeline = require "sim.record.timeline"

local STEADY = 5 -- seconds without an exit

---@param run sim.Driver
---@return sim.NodeEvent?
local function recent_exit(run)
  run.cluster:take_notes(run.opts.nodes)
  local recent = lists.find(timeline.moments(run.events, "exited"), function(moment)
    return moment.event.is_restarted and moment.state.is_set_up
      and run.world:now_us() - moment.event.time_us < STEADY * 1e6
  end)
  return recent and recent.event
end

---@type sim.Check
return {
  applies = function(run) return run.cluster.servers and timeline.struck(run)[1] end,
  pause = STEADY,
  attempt = function(run) return not recent_exit(run) end,
  finish = function(run, progress)
    local exit = recent_exit(run)
    if exit then
      local text = ("never returns: %g s after the last fault it still %s%s"):format(
        progress.seconds, exit.how, exit_warnings.quote(exit))
      run:add_stuck(exit.node, roles.label(run.opts.roles, exit.node) .. " " .. text, text)
    end
  end,
}
