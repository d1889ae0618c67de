--- Continues the load without faults while some kind of operation has never succeeded. Faults may
--- cover the whole of a short run, which then could not be judged.
---
--- For a built-in workload, the probes of --recovery show that each kind works. In a user's
--- workload one operation may depend on another, as a release depends on its lock, and the checker
--- may need successes in the history. So the workload's own clients have to continue. A cluster
--- that its deployment has blocked until the end of the load gets some more load too.

local extension = require "sim.base.extension"
local generated_load = require "sim.run.load.generated"
local readiness = require "sim.run.recovery.readiness"
local stats = require "sim.checkers.stats"

local STEP, MAX_SECONDS = 2, 30
local MAX_OPERATIONS = 500 -- since a kind may never succeed, by design

---@param run sim.Driver
---@return boolean?
local function is_needed(run)
  local opts, deployment = run.opts, run.cluster.deployment
  return opts.recovery and opts.rate > 0 and not opts.load and opts.engine.is_virtual
    and readiness.has_majority(run) and (deployment and deployment.was_blocked
      or extension.is_file(run.workload) and not stats.check(run.history)["valid?"])
end

---@param run sim.Driver
return function(run)
  if not is_needed(run) then
    return
  end
  local began_us, first, is_over = run:time_us(), #run.history + 1, false
  local function has_ended()
    return is_over or #run.history - first >= MAX_OPERATIONS
  end
  local issue = generated_load.resume(run, has_ended)
  run.when_free = issue
  issue()
  repeat
    run:wait(STEP)
  until has_ended() or stats.check(run.history)["valid?"]
    or run:time_us() - began_us >= MAX_SECONDS * 1e6
  is_over = true
  run:await(run:longest_operation(), function(done)
    local function end_if_idle()
      if run.busy == 0 then
        done()
      end
    end
    run.when_free = end_if_idle
    end_if_idle()
  end)
end
