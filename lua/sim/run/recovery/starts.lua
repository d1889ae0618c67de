--- Checks that the start of each script has ended. A node whose `on_init` never returns refuses
--- every client, and a workload's checker accepts that as long as other nodes serve.
---
--- A run may end just after a node has restarted, or while a slow start is still under way. So a
--- node that is still starting gets as much time as one that recovers from a fault. If its
--- start ends only then, and it has served nobody, the run has not tested it.

local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local pending = require "sim.diagnosis.pending"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"
local topology_setup = require "sim.run.topology_setup"
local warnings = require "sim.base.warnings"

local PART = "on_init" -- the name under which hearsay.internal.startup reports the node's health

local starts = {}

--- A node whose start has not ended.
---@class sim.Start
---@field node string
---@field why string? names the line at which it waits, once the start is overdue
---@field advice string?

--- Returns the starts that have not ended, of the running nodes.
---@param run sim.Driver
---@return sim.Start[]
function starts.unfinished(run)
  local reasons = {}
  for _, outage in ipairs(run.world:declarations("outage")) do
    reasons[outage.node] = outage.part == PART and outage.why or reasons[outage.node]
  end
  return lists.map(run.world:declarations("lag"), function(lag)
    if lag.part == PART and lag.is_behind and run.world:is_running(lag.node) then
      local why, advice = (reasons[lag.node] or ""):match("^(.*)%. (.*)$")
      return { node = lag.node, why = why, advice = advice }
    end
    return nil
  end)
end

-- Reports the nodes that are still starting after the wait, with the line at which one waits.
---@param run sim.Driver
---@param nodes sim.Start[]
local function report_endless(run, nodes)
  local start = lists.find(nodes, function(one) return one.why ~= nil end)
  if start then
    incidents.add(run, { kind = "endless start", node = start.node, time = run:time_us() * 1000,
      summary = format.clean(("%s not serve, since %s"):format(
        nodes[2] and format.count(#nodes, "node") .. " do" or start.node .. " does", start.why)),
      text = ("it still waits there. %s. If it only needs longer, raise --recovery")
        :format(start.advice),
    })
  end
end

-- Reports the first of some nodes that has failed all its operations. Faults would excuse that, and
-- the probes of --recovery test such a node.
---@param run sim.Driver
---@param nodes sim.Start[] the starts that have outlasted the history
local function report_untested(run, nodes)
  if run.opts.recovery or not timeline.is_fault_free(run) then
    return
  end
  local idle = lists.find(nodes, function(start)
    local asked = lists.filter(run.history, function(op) return op.node == start.node end)
    return asked[1] and not lists.find(asked, function(op) return op.outcome == "ok" end)
  end)
  if idle then
    incidents.add(run, { kind = "late start", node = idle.node,
      summary = idle.node .. " served no client, since its start ended only after the run",
      text = format.clean(("the run has not tested it%s. To wait for it, add --warm-up %d")
        :format(idle.why and ", since " .. idle.why or "", run:time_us() // 1000000 + 1)) })
  end
end

--- Waits for the starts that have not ended. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param late sim.Start[] the result of `starts.unfinished` at the end of the history
---@return sim.Recovered
function starts.check(run, late)
  local first = starts.unfinished(run)[1]
  if first and #ending.live_nodes(run, run.opts.nodes) < #run.opts.nodes then
    warnings.add(run.warnings, "checks off", ("whether the start of %s ends"):format(first.node),
      nil, "it may wait for a node that has crashed")
    return {}
  elseif first then
    local seconds = run.opts.engine.is_virtual and math.max(timing.grace(run), timing.back_off(run))
      or timing.QUIET
    topology_setup.make_fast(run)
    loop.until_good(run, { seconds = seconds, pause = 1,
      look = function() return not starts.unfinished(run)[1] end })
  end
  local nodes = first and starts.unfinished(run) or {}
  if not nodes[1] then
    report_untested(run, late)
    return {}
  end
  report_endless(run, nodes)
  return { pending = pending.read(run) }
end

return starts
