--- Determines whether a stuck node also gets stuck without faults. If so, it may just have used up
--- a quota, so a node that refuses requests is probed again after its longest timer has fired.

local incidents = require "sim.record.incidents"
local serves = require "sim.run.recovery.serves"
local timeline = require "sim.record.timeline"
local timers = require "sim.run.recovery.timers"

local SAMPLE_SECONDS = 10 -- the time over which we measure how busy the nodes are

-- Whether the same run without faults is stuck too. That control run was already probed after its
-- load. If the main run got stuck later than that, the control is advanced and probed again.
---@param run sim.Driver
---@param unserved sim.Unserved?
---@return boolean?
local function is_control_stuck(run, unserved)
  return run.control:try(function(fault_free)
    local behind_us = unserved and unserved.began_us - fault_free:time_us() or 0
    if behind_us > 0 and not fault_free.problems[1] then
      fault_free:wait(behind_us / 1e6)
      serves(fault_free)
    end
    return fault_free.problems[1] ~= nil
  end)
end

-- Waits for a timer that is longer than --recovery, and probes again. If the nodes now answer, the
-- run reports them as degraded instead of stuck.
---@param run sim.Driver
---@param unserved sim.Unserved
---@return sim.Recovered
local function wait_for_timer(run, unserved)
  local seconds, err = assert(run.opts.recovery), unserved.probe.err
  if not (err and err.definite) or timers.longest(unserved.timers, timers.MAX) <= seconds then
    return {}
  end
  local affordable = timers.wait(run, SAMPLE_SECONDS)
  local timer = timers.longest(unserved.timers, math.min(timers.MAX, affordable))
  if timer <= seconds then
    return {}
  end
  run:wait(math.max(0, timer - (run:time_us() - unserved.began_us) / 1e6))
  local count = #run.problems
  local found = serves(run)
  run.problems[count + 1] = nil -- a second failure would only repeat the first problem
  if not found.unserved then
    local problem = table.remove(run.problems, 1)
    local text = ("every %s for %g s, and serves again after a timer of %.0f s. The last refusal "
      .. "is %s"):format(unserved.probe.f, seconds, timer, tostring(err))
    incidents.add(run, { kind = "degraded", node = unserved.probe.node, time = problem.time,
      needs_no_fault = true, text = "without any fault, it refuses " .. text,
      summary = ("without any fault, %s refuses %s"):format(unserved.probe.node, text) })
  end
  return found
end

---@param run sim.Driver a run whose first problem is a stuck node
---@param unserved sim.Unserved? the probe that the node has failed
---@return sim.Recovered
return function(run, unserved)
  local problem = run.problems[1]
  if timeline.effective(run)[1] and is_control_stuck(run, unserved) then
    problem.needs_no_fault = true
    problem.summary = problem.summary .. "; the same run without faults gets stuck too"
  end
  if unserved and (problem.needs_no_fault or timeline.is_fault_free(run)) then
    return wait_for_timer(run, unserved)
  end
  return {}
end
