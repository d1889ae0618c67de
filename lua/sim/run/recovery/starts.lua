--- Checks that the start of each script has ended. A node whose `on_init` never returns refuses
--- every client, and a workload's checker accepts that as long as other nodes serve.
---
--- A run may end just after a node has restarted, or while a slow start is still under way. So a
--- node that is still starting gets as much time as one that recovers from a fault.

local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local timing = require "sim.record.timing"
local topology_setup = require "sim.run.topology_setup"
local warnings = require "sim.base.warnings"

local PART = "on_init" -- the name under which hearsay.internal.startup reports the node's health

-- Returns the running nodes whose start has not ended.
---@param run sim.Driver
---@return string[]
local function starting_nodes(run)
  return lists.map(run.world:declarations("lag"), function(lag)
    return lag.part == PART and lag.is_behind and run.world:is_running(lag.node) and lag.node or nil
  end)
end

---@param run sim.Driver
return function(run)
  local first = starting_nodes(run)[1]
  if not first then
    return
  elseif #ending.live_nodes(run, run.opts.nodes) < #run.opts.nodes then
    warnings.add(run.warnings, "checks off", ("whether the start of %s ends"):format(first), nil,
      "it may wait for a node that has crashed")
    return
  end
  local seconds = run.opts.engine.is_virtual and math.max(timing.grace(run), timing.back_off(run))
    or timing.QUIET
  topology_setup.make_fast(run)
  loop.until_good(run, { seconds = seconds, pause = 1,
    look = function() return not starting_nodes(run)[1] end })
  local nodes = starting_nodes(run)
  local outage = lists.find(run.world:declarations("outage"), function(one)
    return one.part == PART and one.why and lists.contains(nodes, one.node)
  end)
  if outage then
    incidents.add(run, { kind = "endless start", node = outage.node, count = #nodes,
      summary = format.clean(("%s never serves: %s"):format(outage.node, outage.why)),
      text = ("its start had not ended %d s after the load. If it only needs longer, raise "
        .. "--recovery"):format(timing.after_load(run, run:time_us())) })
  end
end
