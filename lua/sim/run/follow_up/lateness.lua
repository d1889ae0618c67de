--- Distinguishes late values and replies from lost values and stuck nodes. If the run's own wait
--- has seen its values arrive, sim.run proves whether they were late. For a stuck node, the run is
--- repeated with a longer --recovery. If the longer run passes, the program was only late, and the
--- user can allow the delay with an option.

local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local json = require "hearsay.json"
local lacks = require "sim.run.ending.lacks"
local lists = require "sim.base.lists"
local more_time = require "sim.run.follow_up.more_time"
local own_workload = require "sim.run.ending.own_workload"
local policy = require "sim.verdict.policy"
local runs = require "sim.run"
local timeline = require "sim.record.timeline"
local timing = require "sim.record.timing"

local lateness = {}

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
  return timing.back_off(run)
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
  if runs.shows(extended, cause) then
    return false
  elseif cause.code == "stuck"
    and (finding.first(extended.findings, "degraded") or still_wait(run, extended)) then
    return false
  end
  local marks = policy.of(run, "search")
  return not lists.find(extended.decision.findings, function(found)
    return lists.contains({ "INVALID", "OVERLOOKED", "UNKNOWN" }, marks[found.code])
      and not runs.shows(run, found)
  end)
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

-- Returns the result of the run's own wait for its values. If they have come, it must be proven.
---@param run sim.Run
---@param cause sim.Finding
---@return sim.LongerWait
---@return sim.Run? # the run with a longer --quiet-time, if it passed
local function of_values(run, cause)
  local arrival = assert(run.lateness).arrival
  if not arrival then
    return run.lateness.wait
  end
  local extended, refutation = runs.prove(run, arrival,
    function(other) return not runs.shows(other, cause) end)
  if not extended then
    return assert(refutation)
  elseif not is_fixed_by_time(run, cause, extended) then
    return { options = { ["quiet-time"] = extended.opts.quiet_time } }
  end
  local delay = { seconds = arrival.seconds, missed_seconds = arrival.missed_seconds,
    is_of_values = true, cured = runs.cured(run, extended), timer = only_timer(run) }
  return { options = { ["quiet-time"] = extended.opts.quiet_time }, delay = delay }, extended
end

-- Repeats a run whose nodes do not answer with a longer --recovery. If it then passes, this
-- measures how late the nodes were.
---@param run sim.Run
---@param cause sim.Finding
---@param terms sim.Terms
---@param is_long boolean whether the run had a long outage
---@return sim.LongerWait
---@return sim.Run? # the longer run, if it passed
local function of_answers(run, cause, terms, is_long)
  local recovery, unreached = more_time(run, is_long, terms)
  if not recovery then
    return { unreached = unreached }
  end
  local options = { recovery = recovery }
  local extended, gap = runs.again(run, { changes = options, max_work = terms.max_work })
  if not extended then
    return { gap = gap, unreached = unreached }
  elseif not is_fixed_by_time(run, cause, extended) then
    return { options = options, unreached = unreached }
  end
  local lack = extended.lateness and lists.find(extended.findings, lacks.may_be)
  local for_values = lack and select(2, of_values(extended, lack))
  if for_values then -- its values were late too
    options["quiet-time"], extended = for_values.opts.quiet_time, for_values
  end
  local delay = { seconds = waited_in(extended), cured = runs.cured(run, extended),
    timer = only_timer(run), is_of_values = extended.history[#extended.history].round ~= nil }
  return { options = options, delay = delay, unreached = unreached }, extended
end

---@param run sim.Run
---@param decision sim.Decision
---@param terms sim.Terms?
---@return sim.LongerWait?
---@return sim.Run? extended
local function of_failure(run, decision, terms)
  local cause = assert(decision.cause)
  local is_long = terms and terms.is_long
    or run.opts.engine.is_script and timing.had_long_outage(run)
  local has_no_final_answer = is_long and decision.valid == "unknown" and run.opts.recovery ~= nil
    and ending.unchecked(run)[1] ~= nil
  local wait, extended
  if terms and (cause.code == "stuck" or has_no_final_answer) then
    wait, extended = of_answers(run, cause, terms, is_long == true)
  elseif run.lateness and lacks.may_be(cause) then
    wait, extended = of_values(run, cause)
  end
  if not (terms and terms.patience and wait and wait.delay) then
    return wait
  end
  local allowed = allowance(run, terms, wait.options)
  return wait, allowed > 0 and wait.delay.seconds <= allowed and extended or nil
end

-- Repeats the run without faults, and returns whether its first final reads lack values too.
---@param run sim.Run
---@return boolean
local function is_late_anyway(run)
  local fault_free = runs.again(run, { without_faults = true })
  local last = fault_free and fault_free.history[#fault_free.history]
  if not (fault_free and last) then
    return false
  end
  return last.round ~= nil
    or lacks.values(fault_free, lists.find(fault_free.findings, lacks.may_be))
end

-- Reports a delay for a run that passed only because its final reads were repeated. This needs
-- --strict. Real servers are exempt, because a queue, for example, may use all of --recovery. So
-- is a user's workload without a deadline.
---@param run sim.Run
---@param terms sim.Terms
---@return sim.LongerWait?
local function of_pass(run, terms)
  if not run.opts.strict or run.opts.engine.server or terms.has_recovery
    or own_workload.reads_again(run) or waited_in(run) <= allowance(run, terms, {}) then
    return nil
  end
  local delay = { seconds = waited_in(run), cured = json.array(), is_of_values = true,
    needs_no_fault = not timeline.is_fault_free(run) and is_late_anyway(run) or nil }
  return { options = { recovery = run.opts.recovery }, delay = delay }
end

--- Says whether more time has helped a run that lacked values or replies. Returns nil if there is
--- nothing to report.
---@param run sim.Run a run that has a finding, or has repeated its final reads
---@param decision sim.Decision
---@param terms sim.Terms? nil if the run must not be repeated
---@return sim.LongerWait?
---@return sim.Run? extended # the longer run, if it passed with a delay that the search tolerates
function lateness.find(run, decision, terms)
  if decision.cause then
    return of_failure(run, decision, terms)
  end
  local last = run.history[#run.history]
  return terms and last and last.round and of_pass(run, terms) or nil
end

return lateness
