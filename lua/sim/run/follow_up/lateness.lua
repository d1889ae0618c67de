--- Distinguishes late values and replies from lost values and stuck nodes. It repeats the run with
--- enough time for the program's slow timers. If that extended run passes, the program was only
--- late, and the user can allow the delay with the extended run's options.

local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local json = require "hearsay.json"
local lacks = require "sim.run.follow_up.lacks"
local lists = require "sim.base.lists"
local more_time = require "sim.run.follow_up.more_time"
local policy = require "sim.verdict.policy"
local reruns = require "sim.run.reruns"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"

local lateness = {}

local MINUTE = 60
local PRECISION = 1.05 -- bisection measures a delay to within this factor

-- Returns the delay that a search tolerates: the user's --recovery, or else time to back off after
-- a long outage. It is 0 if `options` extend a limit that the user has set.
---@param run sim.Run
---@param terms sim.Terms
---@param options table<string, number> the options with which the run is extended
---@return number seconds
local function allowance(run, terms, options)
  local exceeds_quiet_time = terms.has_quiet_time and options["quiet-time"]
  local exceeds_recovery = terms.has_recovery and options.recovery
  if exceeds_quiet_time or exceeds_recovery then
    return 0
  elseif terms.has_recovery then
    return run.opts.recovery
  end
  return timing.had_long_outage(run) and math.ceil(math.max(MINUTE, 2 * timing.outage(run))) or 0
end

-- Returns the time from the end of the load until the recorded wait for the nodes ended. Returns 0
-- if that wait was no longer than the default quiet time.
---@param run sim.Run
---@return number seconds
local function waited_in(run)
  local waited = run.waited
  local is_long = waited and waited.to_us - waited.from_us > timing.QUIET * 1e6
  return waited and is_long and waited.to_us / 1e6 - run.opts.time_limit or 0
end

-- Whether a handler that a recovery probe started is blocked without a time-out, in both the run
-- and its longer repeat. That node is stuck even if a later probe succeeds, since the later probe
-- may not need the same lock.
---@param run sim.Run
---@param extended sim.Run
---@return boolean
local function still_wait(run, extended)
  return lists.find(run.pending or {}, function(before)
    local has_probe = before.age_us and not before.left_us
      and before.time // 1000 - before.age_us > run.duration_us
    return has_probe and lists.find(extended.pending or {}, function(after)
      return after.kind == before.kind and after.place == before.place
        and after.count >= before.count
    end)
  end) ~= nil
end

-- Whether the extended run is free of the original failure, and has no new failure.
---@param run sim.Run
---@param cause sim.Finding
---@param extended sim.Run
---@return boolean
local function is_fixed_by_time(run, cause, extended)
  if reruns.shows(extended, cause) then
    return false
  elseif cause.code == "stuck"
    and (finding.first(extended.findings, "degraded") or still_wait(run, extended)) then
    return false
  end
  local marks = policy.of(run, "search")
  return not lists.find(extended.decision.findings, function(found)
    return (marks[found.code] == "INVALID" or marks[found.code] == "UNKNOWN")
      and not reruns.shows(run, found)
  end)
end

-- Finds the shortest quiet time with which the run passes, by bisection. Polling the nodes in one
-- run would not work, because a read may itself trigger the repair.
---@param run sim.Run
---@param cause sim.Finding
---@param options table<string, number> options with which the run is known to pass
---@param allowed number the seconds of delay that are tolerated; the bisection stops there
---@return number # a sufficient quiet time in seconds; near the shortest if it exceeds `allowed`
local function bisect_quiet(run, cause, options, allowed)
  local low, high = run.opts.quiet_time or timing.QUIET, options["quiet-time"]
  while high > math.max(allowed, low + 2, low * PRECISION) do
    local middle = low < allowed and allowed or math.ceil(math.sqrt(math.max(1, low) * high))
    local other = reruns.run(run,
      { changes = { recovery = options.recovery, ["quiet-time"] = middle } })
    if not other then
      break
    elseif is_fixed_by_time(run, cause, other) then
      high = middle
    else
      low = middle
    end
  end
  return high
end

-- Returns the pending timer of the user's script, if the script has exactly one.
---@param run sim.Run
---@return {seconds: number, place: string}?
local function only_timer(run)
  local timers = lists.filter(run.pending or {}, function(of)
    return of.kind == "timer" and not of.is_library
  end)
  local timer = #timers == 1 and timers[1]
  return timer and { place = timer.place, seconds = (timer.period_us or timer.left_us or 0) / 1e6 }
    or nil
end

-- Repeats a run with more time and, if it then passes, measures how late the nodes were. If
-- `terms.budget` allows only one repeat, the result may be just an upper bound.
---@param run sim.Run
---@param cause sim.Finding
---@param options table<string, number>
---@param allowed number a delay up to this many seconds need not be measured precisely
---@param terms sim.Terms
---@return sim.Wait
---@return sim.Run? # the longer run, if it passed
local function wait_longer(run, cause, options, allowed, terms)
  local budget = terms.budget
  local extended, gap = reruns.run(run,
    { changes = options, budget = budget, max_work = terms.max_work })
  if not extended then
    return { gap = gap }
  elseif budget and budget.quiet_time and options["quiet-time"] then
    options["quiet-time"], gap = budget.quiet_time, "bound"
  end
  if not is_fixed_by_time(run, cause, extended) then
    local ended = budget and lists.find(extended.findings, function(found)
      return (found.class == "limit" or found.class == "crash") and not reruns.shows(run, found)
    end)
    if ended and ended.class == "limit" then
      return { gap = "failed" }
    end
    return { options = options, gap = not ended and gap or nil,
      crash = ended and (ended.evidence.summary or ended.code) }
  end
  local delay = { seconds = waited_in(extended), cured = reruns.cured(run, extended),
    timer = only_timer(run),
    is_of_values = options["quiet-time"] ~= nil
      or extended.history[#extended.history].round ~= nil }
  if options["quiet-time"] and delay.seconds == 0 then
    if budget then
      delay.seconds, delay.is_at_most = options["quiet-time"], true
    else
      delay.seconds = bisect_quiet(run, cause, options, allowed)
    end
  end
  return { options = options, delay = delay }, extended
end

---@param run sim.Run
---@param decision sim.Decision
---@param terms sim.Terms
---@return sim.Wait?
---@return sim.Run? extended
local function of_failure(run, decision, terms)
  local cause = assert(decision.cause)
  local is_long = terms.is_long or (run.opts.engine.is_script and timing.had_long_outage(run))
  local has_no_final_answer = is_long and decision.valid == "unknown" and run.opts.recovery ~= nil
    and ending.unchecked(run)[1] ~= nil
  local is_stuck = cause.code == "stuck" or has_no_final_answer
  local of_values = is_stuck and lists.find(run.findings, lacks.may_be)
  local lack = { answers = is_stuck, is_after_long_outage = is_long == true,
    values = lacks.values(run, of_values or cause) }
  if not (lack.answers or lack.values) then
    return nil
  end
  local options, unreached = more_time(run, lack, terms)
  if not next(options) then
    return { unreached = unreached }
  end
  local allowed = terms.patience and allowance(run, terms, options) or 0
  local wait, extended = wait_longer(run, cause, options, allowed, terms)
  wait.unreached = unreached
  if wait.delay and allowed > 0 and wait.delay.seconds <= allowed then
    return wait, extended
  end
  return wait
end

-- Repeats the run without faults, and returns whether its first final reads lack values too.
---@param run sim.Run
---@return boolean
local function is_late_anyway(run)
  local fault_free = reruns.run(run, { without_faults = true })
  local last = fault_free and fault_free.history[#fault_free.history]
  if not (fault_free and last) then
    return false
  end
  return last.round ~= nil
    or lacks.values(fault_free, lists.find(fault_free.findings, lacks.may_be))
end

-- Reports a delay for a run that passed only because its final reads were repeated. This needs
-- --strict. Real servers are exempt, because a queue, for example, may use all of --recovery.
---@param run sim.Run
---@param terms sim.Terms
---@return sim.Wait?
local function of_pass(run, terms)
  if not run.opts.strict or run.opts.engine.server or terms.has_recovery
    or waited_in(run) <= allowance(run, terms, {}) then
    return nil
  end
  local delay = { seconds = waited_in(run), cured = json.array(), is_of_values = true,
    needs_no_fault = not timeline.is_fault_free(run) and is_late_anyway(run) or nil }
  return { options = { recovery = run.opts.recovery }, delay = delay }
end

--- Repeats a run with more time if values or replies were missing, and says whether that helped.
--- Returns nil if there is nothing to report.
---@param run sim.Run a run that has a finding, or has repeated its final reads
---@param decision sim.Decision
---@param terms sim.Terms
---@return sim.Wait?
---@return sim.Run? extended # the longer run, if it passed with a delay that the search tolerates
function lateness.find(run, decision, terms)
  if decision.cause then
    return of_failure(run, decision, terms)
  end
  local last = run.history[#run.history]
  return last and last.round and of_pass(run, terms) or nil
end

return lateness
