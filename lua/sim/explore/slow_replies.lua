--- Tells a slow reply from a wrong one. A search adds latency and nodes, so a correct program may
--- need longer than a client waits. The run is then repeated with clients that wait longer.

local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local timeline = require "sim.record.timeline"
local verdicts = require "sim.show.verdict"
local workloads = require "sim.workloads"

local slow_replies = {}

local PATIENCE = 120 -- seconds for a reply

-- Names what the search has added to a run; nil if the user or a challenge has chosen it all.
---@param run sim.Run
---@param plan sim.Plan
---@return string?
local function added_to(run, plan)
  if not plan.fixed.latency and run.opts.latency > 0 then
    return ("a latency of %g ms"):format(run.opts.latency)
  elseif plan.node_counts[2] and #run.opts.nodes > plans.USUAL_NODES then
    return format.count(#run.opts.nodes, "node")
  elseif not (plan.is_challenge or plan.fixed.rate or plan.fixed.latency or plan.traits.failing)
  then
    return format.count(#run.history, "operation")
  end
  return nil
end

-- The operations whose time-outs may have failed a run. Patience during the load would change the
-- history, and could hide a race, so those count only for availability.
---@param run sim.Run
---@param cause sim.Finding
---@return sim.Operation[]
local function candidates(run, cause)
  return lists.filter(run.history, function(op)
    return cause.code == "availability" and timeline.is_calm(run)
      or op.final and finding.refutes_history(cause)
  end)
end

--- Turns a failure into a doubt, if it only comes from a reply that the search has slowed down.
---@param run sim.Run
---@param outcome sim.Outcome that is invalid
---@param plan sim.Plan
---@param rerun sim.Rerun
function slow_replies.review(run, outcome, plan, rerun)
  local cause, added = assert(outcome.cause), added_to(run, plan)
  local ops = candidates(run, cause)
  if not (added and plan.traits.is_virtual) or plan.traits.has_sockets
    or not lists.find(ops, function(op) return op.error and op.error.name == "timeout" end) then
    return
  end
  local other, patient = rerun(run.opts, {}, function(world, _, get_run)
    world:after((run.start_us + ops[1].invoke_us - 1 - world:now_us()) / 1e6, function()
      get_run().timeout = PATIENCE
    end)
  end)
  if not (other and patient) or other.cause and finding.are_alike(cause, other.cause) then
    return
  end
  local slow = lists.find(candidates(patient, cause), function(op)
    return op.outcome == "ok" and op.complete_us - op.invoke_us > run.timeout * 1e6
  end)
  if slow then
    outcome.doubt = ("the %s that %s gets at %s takes %.1f s, and a client waits only %g s. That "
      .. "is with %s, which the search chose"):format(workloads.message(run.workload, slow.f),
      slow.node, format.seconds(slow.invoke_us * 1000), (slow.complete_us - slow.invoke_us) / 1e6,
      run.timeout, added)
    local verdict = verdicts.new("DOUBT", "slow reply", outcome.doubt)
    verdict.faults, verdict["checks-off"] = outcome.verdict.faults, outcome.verdict["checks-off"]
    outcome.verdict = verdict
  end
end

return slow_replies
