--- Gives the nodes under a user's workload the time that they need, before its checker has the last
--- word. They may call a declared service late, or show a value late.
---
--- While the checker fails, the final operations are repeated. With --quiet-time the user has set a
--- deadline, so the run is judged at that time. A run in real time waits only while it fails.
---
--- A checker's error need not mean that something is late. So if the workload has neither services
--- nor `is_behind`, and there was no long outage, the wait gets only a small budget, and a failure
--- stands. A run that passes and has no services does not wait at all.

local declared = require "sim.services.declared"
local extension = require "sim.base.extension"
local final_reads = require "sim.run.ending.final_reads"
local open_wait = require "sim.run.ending.open_wait"
local refutations = require "sim.checkers.refutations"
local results = require "sim.run.results"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"
local warnings = require "sim.base.warnings"
local watch_progress = require "sim.run.ending.watch_progress"

---@class sim.OwnOutcome
---@field duration_us integer the run's duration, without the time in which nothing happened
---@field settling_seconds integer? how long the outcome kept changing; nil if the run did not wait
---@field wait sim.LongerWait? set if the checker still fails, and more time might have helped

local own_workload = {
  REACH = 24 * 3600, -- seconds; nodes that sleep get a timer of up to this length
}

-- Returns how many calls the declared services have received, and when the last one came.
---@param run sim.Driver
---@return integer count
---@return integer time_us
local function calls_of(run)
  local count, time_us = 0, 0
  for _, service in pairs(run.cluster.services or {}) do
    local last = service.received[#service.received]
    count, time_us = count + #service.received, math.max(time_us, last and last.time_us or 0)
  end
  return count, time_us
end

--- Runs the workload's checker on the history of a round, and on the services as they are now.
---@param run sim.Driver
---@param round sim.EndRound
---@return table result
function own_workload.check(run, round)
  round.checked = results.check_workload(setmetatable(
    { history = round.history, services = declared.snapshot(run.cluster) }, { __index = run }))
  return round.checked.result
end

--- Whether this module may repeat the final operations of a run. Servers get --recovery for that,
--- since a longer wait would cost minutes. In real time, the workload must say what is late.
---@param run sim.Run
---@return boolean
function own_workload.reads_again(run)
  local opts = run.opts
  return extension.is_file(run.workload) and run.rules.final ~= nil
    and (opts.engine.is_virtual or opts.engine.is_simulated and run.rules.is_behind ~= nil)
    and not (opts.quiet_time or opts.engine.server)
end

-- Fills a round whose checker has run, and returns whether it is good.
--
-- Without `is_behind`, we cannot tell a late read from one that is only right by chance. So the
-- reads go on after they have passed, and the run fails if they fail again.
---@param run sim.Driver
---@param round sim.EndRound
---@param has_read_again boolean
---@return boolean
local function assess(run, round, has_read_again)
  local result = assert(round.checked).result
  local behind = own_workload.reads_again(run) and final_reads.are_behind(run, round)
  if behind == nil and refutations.has(result) then
    behind = false -- nothing is late, and new final reads would replace the evidence
  end
  local valid = result["valid?"]
  local is_good = not behind and (valid == true or valid ~= false and not has_read_again)
  local may_call = run.cluster.services and (run.opts.engine.is_virtual or not is_good)
  round.is_behind = behind
  round.is_read = behind or behind == nil and (has_read_again or not is_good)
  round.extent = not is_good and open_wait.extent(result) or nil
  -- Further errors beside a refutation may still be late calls, which must not get the blame.
  local is_proven = refutations.has(result) and round.extent == 0
  round.is_last = is_proven or run.opts.quiet_time ~= nil or not (round.is_read or may_call)
  return is_good
end

---@param run sim.Driver
---@param duration_us integer the run's duration before the wait
---@return sim.Look
local function looker(run, duration_us)
  local calls, has_read_again = calls_of(run), false
  local has_advanced ---@type fun(errors: any): boolean
  return function(round, previous)
    if not previous then
      local errors = own_workload.check(run, round).errors
      local is_good = assess(run, round, false)
      round.lacks_values, round.duration_us = not is_good, duration_us
      if not round.is_last then
        has_advanced = watch_progress(run, errors)
      end
      return is_good
    end
    local reads = previous.is_read or round.is_confirmation
    if reads then
      has_read_again = true
      final_reads.again(run, round)
    elseif calls_of(run) == calls then
      round.checked, round.extent = previous.checked, previous.extent
      return previous.is_good
    end
    local result = own_workload.check(run, round)
    -- The checker may compare the final reads with a service's state, which has changed since.
    if result["valid?"] == false and not reads and own_workload.reads_again(run) then
      final_reads.again(run, round)
      result = own_workload.check(run, round)
    end
    calls = calls_of(run)
    local is_good = assess(run, round, has_read_again)
    round.has_advanced = not is_good and has_advanced(result.errors)
    round.is_last = round.is_last or previous.is_read and previous.is_good and not is_good
    return is_good
  end
end

-- Returns why the services might still get calls that the run has not seen.
---@param run sim.Driver
---@param settled sim.Settled
---@param has_wait boolean whether the verdict tells of the wait already
---@return string?
local function why_calls_may_follow(run, settled, has_wait)
  local last = settled.last
  if run.opts.quiet_time then
    return last.is_good and not open_wait.has_no_timers(run)
      and "the nodes may still have timers at the deadline" or nil
  elseif not run.opts.engine.is_virtual then
    return not has_wait and "a run in real time does not wait for them once it passes" or nil
  elseif not last.is_good then
    return nil
  elseif last.ending == "bound" then
    return "the nodes are too busy to simulate until all their timers have fired"
  elseif timers.longest_of(run, math.huge) > own_workload.REACH then
    return "the nodes have a timer of over a day"
  elseif last.ending == "steady" and settled.busy.turns > 0 then
    return ("the nodes were still active when the run ended, %d s after the load")
      :format(timing.after_load(run, run:time_us()))
  end
  return nil
end

---@param run sim.Driver
---@param settled sim.Settled
---@param has_wait boolean
local function warn_of_calls(run, settled, has_wait)
  if settled.has_passed and not settled.last.is_good then
    warnings.add(run.warnings, "later calls", "the services", nil,
      "the checker passed, and failed after later calls. If those are right, end the run earlier "
        .. "with --quiet-time")
  end
  local why = why_calls_may_follow(run, settled, has_wait)
  if why then
    warnings.add(run.warnings, "checks off", "late calls to services", nil,
      why .. ". Use --quiet-time to wait longer")
  end
end

--- Whether a run has a workload whose outcome may change after the final reads.
---@param run sim.Driver
---@return boolean
function own_workload.applies(run)
  return not run.is_control and (run.cluster.services ~= nil or own_workload.reads_again(run))
end

--- Waits until the checker's outcome is known. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param follows sim.EndRound? the last round of final reads
---@param duration_us integer the run's duration so far
---@param max_wait integer? see sim.RunHow
---@return sim.OwnOutcome
function own_workload.settle(run, follows, duration_us, max_wait)
  local function may_be_late(first)
    return run.cluster.services ~= nil or first.is_behind == true or timing.had_long_outage(run)
  end
  local settled = open_wait.run(run, { role = "outcome", follows = follows,
    look = looker(run, duration_us), is_decisive = may_be_late, reach = own_workload.REACH,
    max_seconds = max_wait, can_skip = run.opts.engine.is_virtual and not run.opts.engine.server })
  local first, last, outcome = settled.first, settled.last, { duration_us = duration_us }
  if not first.is_last then
    local history = (last.is_good and last or first).history
    outcome.duration_us = math.max(duration_us, select(2, calls_of(run)),
      history[1] and history[#history].complete_us or 0)
    outcome.settling_seconds = math.max(0, (settled.changed_us - duration_us) // 1000000)
    run:uncount_since(settled.counts)
  end
  if not last.is_good and (last.ending == "bound" or last.ending == "steady" and may_be_late(first))
  then
    outcome.wait = open_wait.in_vain(run, settled)
    outcome.wait.is_undecided = last.ending == "bound" and may_be_late(first) or nil
  end
  if run.cluster.services then
    warn_of_calls(run, settled, outcome.wait ~= nil)
  end
  return outcome
end

return own_workload
