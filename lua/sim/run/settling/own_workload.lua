--- Gives the nodes under a user's workload the time that they need, before its checker has the last
--- word. They may call a declared service late, or show a value late.
---
--- While the checker fails, the final operations are repeated. A run that fails in the end keeps
--- its first ones, and a run that passes needs the proof of sim.run.settling.late_pass. With
--- --quiet-time the user has set a deadline, so the run is judged at that time. A run in real time
--- waits only while it fails.
---
--- If all final operations have `is_read`, each repeat replaces the one before, so the checker sees
--- only the latest. Otherwise the earlier ones stay in the history without `final`.
---
--- A checker's error need not mean that something is late. So if the workload has neither services
--- nor `is_behind`, and there was no long outage, the wait gets only a small budget, and a failure
--- stands. A run that passes and has no services does not wait at all.

local declared = require "sim.services.declared"
local extension = require "sim.base.extension"
local final_operations = require "sim.run.recovery.final_operations"
local histories = require "sim.record.history"
local late_pass = require "sim.run.settling.late_pass"
local lists = require "sim.base.lists"
local pending = require "sim.diagnosis.pending"
local refutations = require "sim.checkers.refutations"
local results = require "sim.run.results"
local settling = require "sim.run.settling"
local timing = require "sim.record.timing"
local warnings = require "sim.base.warnings"
local watch_progress = require "sim.run.settling.watch_progress"

local own_workload = {
  REACH = 24 * 3600, -- seconds; nodes that sleep get a timer of up to this length
}

---@param run sim.Driver
---@param why string
local function warn_of_late_calls(run, why)
  warnings.add(run.warnings, "checks off", "late calls to services", nil,
    why .. ". Use --quiet-time to wait longer")
end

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

---@param run sim.Driver
---@return sim.CheckedWorkload
local function check(run)
  return results.check_workload(
    setmetatable({ services = declared.snapshot(run.cluster) }, { __index = run }))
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

-- Whether the workload says that its final reads lack something. Returns nil if it cannot say.
---@param run sim.Driver
---@return boolean?
local function is_behind(run)
  if not own_workload.reads_again(run) then
    return false
  end
  return run.rules.is_behind and (run.rules.is_behind(histories.for_checker(run.history)) or false)
end

-- Looks at a run's outcome.
--
-- Without `is_behind`, we cannot tell a late read from one that is only right by chance. So the
-- reads go on after they have passed, and the run fails if they fail again.
---@param run sim.Driver
---@param checked sim.CheckedWorkload
---@param behind boolean? the answer of `is_behind`
---@param has_read_again boolean
---@return sim.Look
local function look_at(run, checked, behind, has_read_again)
  if behind == nil and refutations.has(checked.result) then
    behind = false -- nothing is late, and new final reads would replace the evidence
  end
  local valid = checked.result["valid?"]
  local is_good = not behind and (valid == true or valid ~= false and not has_read_again)
  local is_read = behind or behind == nil and (has_read_again or not is_good)
  local may_call = run.cluster.services and (run.opts.engine.is_virtual or not is_good)
  return { is_good = is_good, is_read = is_read, is_last = not (is_read or may_call),
    extent = not is_good and settling.extent(checked.result) or nil }
end

---@param run sim.Driver
local function read_again(run)
  run.history, run.round = final_operations.kept(run, run.history), (run.round or 1) + 1
  final_operations.perform(run, run.workers)
end

-- Returns the function that looks at a run again, given its first look.
---@param run sim.Driver
---@param last sim.Look
---@param errors any the checker's errors at that look
---@return fun(must_read: boolean?): sim.Look
local function looker(run, last, errors)
  local calls, has_read_again, has_advanced = calls_of(run), false, watch_progress(run, errors)
  return function(must_read)
    local reads = last.is_read or must_read
    local confirms = last.is_read and last.is_good
    last.has_advanced = nil
    if reads then
      has_read_again = true
      read_again(run)
    elseif calls_of(run) == calls then
      return last
    end
    local checked = check(run)
    -- The checker may compare the final reads with a service's state, which has changed since.
    if checked.result["valid?"] == false and not reads and own_workload.reads_again(run) then
      read_again(run)
      checked = check(run)
    end
    calls = calls_of(run)
    last = look_at(run, checked, is_behind(run), has_read_again)
    last.has_advanced = not last.is_good and has_advanced(checked.result.errors)
    last.is_last = last.is_last or confirms and not last.is_good
    return last
  end
end

-- Waits for a run whose outcome may still change, and records what came of it.
---@param run sim.Driver
---@param first sim.Look
---@param behind boolean?
---@param errors any the checker's errors at the first look
local function wait(run, first, behind, errors)
  local history, round, duration_us = run.history, run.round, run.duration_us
  local may_be_late = run.cluster.services ~= nil or behind == true or timing.had_long_outage(run)
  run.history = lists.append({}, history)
  run.duration_us = nil -- a failure during the wait ends the run at its own time
  local settled = settling.wait(run, { first = first, look = looker(run, first, errors),
    is_decisive = may_be_late, reach = own_workload.REACH, max_seconds = run.max_wait,
    can_skip = may_be_late and run.opts.engine.is_virtual and not run.opts.engine.server })
  run.settling_seconds = math.max(0, (settled.changed_us - duration_us) // 1000000)
  run.uncounted = { from = settled.counts, to = run.world:counts() }
  if not settled.last.is_good then
    run.history, run.round = history, round
    if settled.ending == "bound" or may_be_late and settled.ending == "steady" then
      run.settled = settling.in_vain(run, settled)
      run.settled.is_undecided = may_be_late and settled.ending == "bound" or nil
      run.pending = pending.read(run)
    end
  elseif settled.ending == "bound" and run.cluster.services then
    warn_of_late_calls(run, "the nodes are too busy to simulate until all their timers have fired")
  elseif run.cluster.services and settling.longest_timer(run, math.huge) > own_workload.REACH then
    warn_of_late_calls(run, "the nodes have a timer of over a day")
  elseif settled.ending == "steady" and settled.busy.turns > 0 and run.cluster.services then
    warn_of_late_calls(run, ("the nodes were still active when the run ended, %d s after the load")
      :format(settling.seconds(run)))
  end
  local last_op = run.history[#run.history]
  if run.cluster.services and settled.has_passed and not settled.last.is_good then
    warnings.add(run.warnings, "later calls", "the services", nil,
      "the checker passed, and failed after later calls. If those are right, end the run earlier "
        .. "with --quiet-time")
  elseif not first.is_good and run.round ~= round then
    local seconds = settled.changed_us / 1e6 - run.opts.time_limit
    late_pass.note(run, { history = history, duration_us = duration_us, seconds = seconds,
      was_behind = behind == true, warning = ("they passed only %.0f s after the load. To set a "
        .. "deadline, use --quiet-time"):format(seconds) })
  end
  -- The duration leaves out the time in which nothing happened.
  run.duration_us = math.max(duration_us, select(2, calls_of(run)),
    last_op and last_op.complete_us or 0)
end

--- Waits until the checker's outcome is known, if the workload is the user's. Raises a failure if
--- the run ends meanwhile.
---@param run sim.Driver a run whose history is complete otherwise
function own_workload.settle(run)
  local has_services = run.cluster.services ~= nil
  if run.is_control or run.problems[1] or run.has_finished
    or not (has_services or own_workload.reads_again(run)) then
    return
  end
  local checked, behind = check(run), is_behind(run)
  local first = look_at(run, checked, behind, false)
  if not (first.is_last or run.opts.quiet_time) then
    wait(run, first, behind, checked.result.errors)
  elseif not has_services then
    run.checked = checked
  elseif run.opts.quiet_time and first.is_good and not settling.has_no_timers(run) then
    warn_of_late_calls(run, "the nodes may still have timers at the deadline")
  end
  if has_services and not (run.opts.engine.is_virtual or run.opts.quiet_time or run.settled) then
    warn_of_late_calls(run, "a run in real time does not wait for them once it passes")
  end
end

--- Returns the checker's result as it is now, after new final reads. It changes the history.
---@param run sim.Driver
---@return table
function own_workload.result_now(run)
  if own_workload.reads_again(run) then
    read_again(run)
  end
  return check(run).result
end

return own_workload
