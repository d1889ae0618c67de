--- Makes all checks after the faults. One loop repeats each check until the cluster has settled, or
--- its deadline has come.
---
--- The time counts from the start of each check. Some checks first make the network fast, and a
--- slow answer to one check must not fail the next.

--- The progress of one check in one run.
---@class sim.Progress
---@field seconds number that the check may take
---@field began_us integer since the load began
---@field first integer the place in the history of its first operation
---@field [string] any what the check keeps from one attempt to the next

---@class sim.Check
---@field applies fun(run: sim.Driver): any
---@field attempt fun(run: sim.Driver, progress: sim.Progress): boolean whether it has settled
---@field seconds? fun(run: sim.Driver): number? its time, if not the usual one
---@field pause number? seconds between two attempts; nil if one attempt retries its own requests
---@field finish? fun(run: sim.Driver, progress: sim.Progress, has_settled: boolean)

local settle = {}

local PATIENCE = 60 -- seconds, unless --recovery grants more

--- The checks whose operations go into the history, in order.
---@type sim.Check[]
settle.IN_HISTORY = {
  (require "sim.run.settle.failed_disks"),
  (require "sim.run.settle.more_load"),
  (require "sim.run.settle.last_changes"),
  (require "sim.run.settle.final_operations"),
}

--- The checks that follow. Their operations and messages are not counted.
---@type sim.Check[]
settle.AFTER_HISTORY = {
  (require "sim.run.settle.converge"),
  (require "sim.run.settle.serves"),
  (require "sim.run.settle.shows_changes"),
  (require "sim.run.settle.steady"),
  (require "sim.run.settle.as_control"),
  (require "sim.run.settle.decay"),
  (require "sim.run.settle.keeps_serving"),
  (require "sim.run.settle.last_reads"),
}

---@param run sim.Driver
---@param check sim.Check
local function make(run, check)
  local seconds = check.seconds and check.seconds(run) or math.max(run.opts.recovery or 0, PATIENCE)
  local progress = { seconds = seconds, began_us = run:time_us(), first = #run.history + 1 }
  local deadline_us = progress.began_us + seconds * 1e6
  local has_settled = check.attempt(run, progress)
  while not has_settled and check.pause and run:time_us() < deadline_us do
    run:wait(check.pause)
    has_settled = check.attempt(run, progress)
  end
  if check.finish then
    check.finish(run, progress, has_settled)
  end
end

--- Makes some checks, up to the first that finds a problem. Raises a failure if the run ends
--- meanwhile.
---@param run sim.Driver with all faults healed
---@param checks sim.Check[]
function settle.run(run, checks)
  for _, check in ipairs(checks) do
    if not (run.problems[1] or run.has_finished) and check.applies(run) then
      make(run, check)
    end
  end
end

return settle
