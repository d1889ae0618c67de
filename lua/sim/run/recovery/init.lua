--- Runs the recovery checks that sim.run.recovery.checks lists. Each check is attempted until it
--- passes or its deadline comes.
---
--- Each check has its own deadline, counted from its start. A shared deadline would let slow
--- answers to an early check fail a later one, which may run on a faster network.

local checks = require "sim.run.recovery.checks"

--- The progress of one check in one run.
---@class sim.Progress
---@field seconds number the time that the check may take
---@field began_us integer the start of the check, since the load began
---@field first integer the index in the history of the check's first operation
---@field [string] any any state that the check keeps between attempts

---@class sim.CheckSteps
---@field attempt fun(run: sim.Driver, progress: sim.Progress): boolean returns true if no further
---   attempt is needed
---@field finish? fun(run: sim.Driver, progress: sim.Progress, has_settled: boolean)

local recovery = {}

local DEFAULT_SECONDS = 60 -- seconds, unless --recovery grants more

---@param run sim.Driver
---@param check sim.Check
local function run_check(run, check)
  local seconds = check.seconds and check.seconds(run)
    or math.max(run.opts.recovery or 0, DEFAULT_SECONDS)
  local progress = { seconds = seconds, began_us = run:time_us(), first = #run.history + 1 }
  local deadline_us = progress.began_us + seconds * 1e6
  local has_passed = check.steps.attempt(run, progress)
  while not has_passed and check.pause and run:time_us() < deadline_us do
    run:wait(check.pause)
    has_passed = check.steps.attempt(run, progress)
    run:note_wait(progress.began_us)
  end
  if check.steps.finish then
    check.steps.finish(run, progress, has_passed)
  end
end

--- Runs the checks of one phase in order. Once the run has a problem, such as a stuck node, it runs
--- only the checks whose `reviews` names that problem. Raises a failure if the run ends meanwhile.
---@param run sim.Driver a run whose faults have all healed
---@param phase sim.CheckPhase
function recovery.run(run, phase)
  for _, check in ipairs(checks) do
    local problem = run.problems[1]
    local is_due = not problem
    if check.reviews then
      is_due = problem ~= nil and problem.code == check.reviews
    end
    if check.phase == phase and is_due and not run.has_finished and check.applies(run) then
      run_check(run, check)
    end
  end
end

return recovery
