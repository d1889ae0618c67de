--- Tells late from lost or stuck. A search repeats such a run with time for the program's slow
--- timers. If it passes then, the program was only late, and these options are proven to allow it.
--- The outage and the delay then decide the mark, by the table in lua/docs/explore.md.

local ending = require "sim.diagnosis.ending"
local finding = require "sim.verdict.finding"
local format = require "sim.base.format"
local histories = require "sim.record.history"
local lists = require "sim.base.lists"
local scales = require "sim.explore.scales"
local sorted = require "hearsay.sorted"
local sources = require "sim.nemesis.sources"
local timeline = require "sim.record.timeline"
local timers = require "sim.run.settle.timers"
local verdicts = require "sim.show.verdict"
local waits = require "sim.explore.waits"

--- Repeats a run with other options. Returns nothing if that could not run to its end.
---@alias sim.Rerun fun(opts: sim.Description, changes: sim.Changes,
---  on_start: function?): sim.Outcome?, sim.Run?

---@class sim.Delay
---@field seconds number from the end of the load until the values or answers had come
---@field is_of_values boolean
---@field timer sim.SeenWait? that has brought them

local lateness = {}

local MARGIN = 20 -- seconds for the work of a timer
local QUIET = 10 -- seconds after which Maelstrom reads
local BRIEF = 20 -- seconds of Maelstrom's longest partition
local MINUTE = 60
local PRECISION = 1.05 -- of a delay that takes several runs to measure
local ASKING = 15 -- seconds between two probes or final reads, at most
local ROUNDS = 30 -- of a quick timer, which gossip to random peers may need
local TRAVEL = 2 -- seconds from a timer to the effect of its messages

-- The defects that only say what a node lacks in the end.
local LACKS = { "hidden messages", "lost commits" }

---@param found sim.Finding
---@return boolean
local function may_be_lack(found)
  return finding.refutes_history(found) or found.code == "diverged"
    or found.code == "defect" and lists.contains(LACKS, found.location)
end

-- A stale read of seq-kv is a matter of chance, which time does not change. A workload without
-- `is_behind` cannot tell, so Maelstrom's get the benefit of the doubt, and others in the runs
-- around slow timers.
---@param run sim.Run
---@return boolean?
local function lacks_values(run)
  if run.stale_reads or not lists.find(run.findings, may_be_lack) then
    return false
  elseif not run.rules.is_behind then
    return (run.opts.idle ~= nil or run.policy == "maelstrom")
      and (run.rules.final ~= nil or run.opts.converge)
  end
  return run.rules.is_behind(histories.for_checker(run.history))
end

--- The options that give a failed run more time; nil if that cannot help. A time that the user
--- has set is a demand, and stays.
---@param run sim.Run whose world is open
---@param cause sim.Finding? nil if its verdict is unknown
---@param plan sim.Plan
---@param is_long? boolean whether the run has one of the search's long outages
---@return table<string, number>?
---@return sim.Row? names a timer that even these do not reach
function lateness.more_time(run, cause, plan, is_long)
  local recovery, changes = run.opts.recovery or MINUTE, {}
  if not run.opts.engine.is_virtual then
    return nil
  end
  local is_behind = lacks_values(run)
  local is_stuck = cause and cause.code == "stuck" or not cause and ending.unchecked(run)[1]
  if not (is_stuck and not plan.is_challenge or is_behind and cause and may_be_lack(cause)) then
    return nil
  end
  local known, seen = plan.traits.scales, timers.of(run)
  local timer = not plan.fixed.recovery and scales.longest(known, seen, known.patience)
  local longest = not plan.fixed.recovery and scales.longest(known, seen, timers.MAX)
  local firings = math.max(scales.FIRINGS, #run.opts.nodes) -- each may serve one peer
  local wait = timer and math.min(timers.MAX, firings * timer) or nil
  local is_fixed = plan.fixed.recovery or plan.fixed["quiet-time"]
  local has_read_once = is_behind and not run.history[#run.history].round -- as Maelstrom does
  local is_cheap = plan.traits.cost == "cheap" and is_stuck and not is_behind
  if (is_long or is_cheap) and not is_fixed then -- a backoff may only compare the clock
    local choose = plan.traits.has_sockets and math.min or math.max -- probes of servers cost more
    wait = math.max(wait or 0, choose(math.floor(known.patience), scales.FIRINGS * recovery))
  end
  if wait and (is_stuck or not has_read_once or run.opts.idle and ending.unchecked(run)[1]) then
    changes.recovery = recovery + wait + MARGIN
  end
  if has_read_once and not plan.fixed["quiet-time"] then
    changes["quiet-time"] = recovery + (wait or 0)
  end
  return next(changes) and changes or nil, longest ~= timer and { label = "Not tried",
    severity = "remark", about = "options", text = ("The nodes are too busy for a wait until their "
      .. "timer of %d s. If that repairs this, raise --recovery and --quiet-time."):format(longest),
  } or nil
end

---@param changes table<string, number>
---@return string
local function as_options(changes)
  return table.concat(lists.map(sorted.keys(changes), function(name)
    return ("--%s %g"):format(name, changes[name])
  end), " ")
end

---@param run sim.Run
---@return number seconds
local function outage_of(run)
  return timeline.longest(timeline.struck(run))
end

-- The delay that is in time after a long outage; 0 after any other.
---@param run sim.Run
---@return number seconds
local function allowance(run)
  return outage_of(run) > BRIEF and math.ceil(math.max(MINUTE, 2 * outage_of(run))) or 0
end

-- How long after its load a run still had to wait for its nodes.
---@param run sim.Run
---@return number seconds
local function waited_in(run)
  local waited = run.waited
  local is_long = waited and waited.to_us - waited.from_us > QUIET * 1e6
  return waited and is_long and waited.to_us / 1e6 - run.opts.time_limit or 0
end

-- Bisects the quiet time. Reading again and again would not do: a read may set off the repair.
---@param run sim.Run
---@param changes table<string, number> with which it passes
---@param rerun sim.Rerun
---@return number too_short
---@return number enough seconds; exact only if that exceeds the allowance
local function bisect_quiet(run, changes, rerun)
  local low, high, allowed = run.opts.quiet_time or QUIET, changes["quiet-time"], allowance(run)
  while high > math.max(allowed, low + 2, low * PRECISION) do
    local middle = low < allowed and allowed or math.ceil(math.sqrt(math.max(1, low) * high))
    local outcome = rerun(run.opts, { recovery = changes.recovery, ["quiet-time"] = middle })
    if not outcome then
      break
    elseif outcome.verdict.valid == true then
      high = middle
    else
      low = middle
    end
  end
  return low, high
end

-- Repeats a run with more time. If it passes then, this also measures the delay.
---@param run sim.Run
---@param changes table<string, number>
---@param rerun sim.Rerun
---@return sim.Outcome?
---@return sim.Delay?
local function wait_longer(run, changes, rerun)
  local seen = {}
  local outcome, patient = rerun(run.opts, changes, run.opts.engine.is_script and function(world)
    seen = waits.watch(world, run.opts.nodes)
  end or nil)
  if not (outcome and patient) or outcome.verdict.valid ~= true then
    return outcome
  end
  local from, to = waited_in(patient) - ASKING, waited_in(patient)
  if changes["quiet-time"] and to == 0 then
    from, to = bisect_quiet(run, changes, rerun)
  end
  local end_us = run.start_us + run.opts.time_limit * 1e6
  local timer = waits.longest(seen, end_us + (from - TRAVEL) * 1e6, end_us + (to + TRAVEL) * 1e6)
  local firings = from < MINUTE and ROUNDS or scales.FIRINGS
  local can_explain = timer and timer.seconds * math.max(firings, #run.opts.nodes) >= from
  return outcome, { seconds = to, timer = can_explain and timer or nil,
    is_of_values = changes["quiet-time"] ~= nil or patient.history[#patient.history].round ~= nil }
end

---@param run sim.Run
---@param delay sim.Delay
---@return string
local function describe(run, delay)
  local text = ("%s about %s s after the load, %s"):format(
    delay.is_of_values and "values are late: they arrive" or "the nodes recover late: they serve",
    format.whole(math.floor(delay.seconds + 0.5)), timeline.is_calm(run) and "without any fault"
      or ("which had an outage of %g s"):format(math.ceil(outage_of(run) * 10) / 10))
  if delay.timer then
    return ("%s. They wait for the timer of %g s at %s"):format(text, delay.timer.seconds,
      delay.timer.place)
  end
  return text
end

---@param outcome sim.Outcome
---@param mark sim.Mark
---@param text string
---@param changes table<string, number> that allow the delay
local function mark_late(outcome, mark, text, changes)
  local before, verdict = outcome.verdict, verdicts.new(mark, "late", text)
  verdict.faults, verdict["checks-off"] = before.faults, before["checks-off"]
  verdict.policy, verdict.findings = before.policy, before.findings
  verdict.rows[1] = { label = "If intended", severity = "remark", about = "options",
    text = ("%sTo allow this delay, add %s to explore."):format(
      mark == "INVALID" and ("Maelstrom waits %d s. "):format(QUIET) or "",
      as_options(changes)) }
  outcome.verdict, outcome.doubt = verdict, mark == "DOUBT" and text or nil
end

--- Gives a run that is not valid its `more_time`, and changes its outcome if it was only late.
---@param run sim.Run
---@param outcome sim.Outcome
---@param plan sim.Plan
---@param rerun sim.Rerun
function lateness.review_failed(run, outcome, plan, rerun)
  local changes = assert(outcome.more_time)
  local patient, delay = wait_longer(run, changes, rerun)
  if not patient then
    return
  elseif not delay or patient.verdict.kind == "degraded" and outcome.verdict.kind == "stuck" then
    if allowance(run) > 0 then
      table.insert(outcome.verdict.rows, { label = "Waited", severity = "remark", about = "options",
        text = ("It does not pass with %s either."):format(as_options(changes)) })
    end
  elseif plan.fixed.recovery or allowance(run) > 0 and delay.seconds <= allowance(run) then
    outcome.verdict, outcome.doubt = patient.verdict, patient.doubt
    outcome.aftermath, outcome.command = patient.aftermath, patient.command
  else
    local is_lost = run.policy == "maelstrom" and allowance(run) == 0 and delay.is_of_values
      and lists.find(run.findings, finding.refutes_history)
    mark_late(outcome, is_lost and "INVALID" or "DOUBT", describe(run, delay), changes)
  end
end

-- Whether the first final reads also lack values in the same run without faults.
---@param run sim.Run
---@param rerun sim.Rerun
---@return boolean
local function is_late_anyway(run, rerun)
  local _, calm = rerun(run.opts, sources.none({ ["nemesis-interval"] = false }))
  local last = calm and calm.history[#calm.history]
  return calm and last and (last.round ~= nil or lacks_values(calm)) or false
end

--- Doubts a valid run whose values have come only in repeated final reads. Servers may take the
--- whole --recovery, as a queue does.
---@param run sim.Run
---@param outcome sim.Outcome
---@param plan sim.Plan
---@param rerun sim.Rerun
function lateness.review_passed(run, outcome, plan, rerun)
  local last = run.history[#run.history]
  if not (last and last.round) or plan.traits.has_sockets or plan.fixed.recovery
    or waited_in(run) <= allowance(run) then
    return
  end
  local _, delay = wait_longer(run, {}, rerun)
  if delay then
    local text = describe(run, delay)
    if not timeline.is_calm(run) and is_late_anyway(run, rerun) then
      assert(outcome.aftermath).needs_no_fault = true
      text = text .. ". Without the faults they do not arrive in time either"
    end
    mark_late(outcome, "DOUBT", text, { recovery = run.opts.recovery })
  end
end

return lateness
