--- Reviews a run whose final reads have passed only when they were repeated. It keeps that pass if
--- sim.run.settling.proof shows that the values were late. Otherwise it is judged by its first
--- final reads.
---
--- A run in real time cannot be repeated, and a run of servers would take minutes. They keep their
--- pass without a proof, and say that this check is off.

local histories = require "sim.record.history"
local proof = require "sim.run.settling.proof"
local settling = require "sim.run.settling"
local warnings = require "sim.base.warnings"

---@class sim.LatePass
---@field history sim.Operation[] the history up to the final reads that failed
---@field duration_us integer the duration of the run at that point
---@field seconds number when the reads passed, since the load ended
---@field was_behind boolean true if `is_behind` has rejected the reads, and false if `check` has
---@field warning string the text that tells the user of the delay

local late_pass = {}

--- Records that repeated final reads have passed. If that happens twice, the first failure counts.
---@param run sim.Driver
---@param pass sim.LatePass
function late_pass.note(run, pass)
  local earlier = run.late_pass or pass
  earlier.seconds, earlier.was_behind = pass.seconds, earlier.was_behind and pass.was_behind
  run.late_pass = earlier
end

---@param run sim.Driver
---@param pass sim.LatePass
---@return sim.LongerWait? # nil if the values were late
local function refute(run, pass)
  local function has_values(other)
    if pass.was_behind then
      return not other.rules.is_behind(histories.for_checker(other.history))
    end
    return other.results.workload["valid?"] ~= false
  end
  local arrival = { seconds = pass.seconds, work = run.world:work(),
    timer = settling.longest_timer(run, proof.MAX_TIMER) }
  return (select(2, proof.run(run, arrival, has_values)))
end

--- Asks for the proof, if the run needs one. Call it once the history is complete.
---@param run sim.Driver
function late_pass.review(run)
  local pass, engine = run.late_pass, run.opts.engine
  if not pass or run.is_control then
    return
  end
  local can_repeat = engine.is_virtual and not engine.server
  local refutation = can_repeat and refute(run, pass)
  if refutation and refutation.needs_reads then
    run.history, run.duration_us, run.settled = pass.history, pass.duration_us, refutation
    run.round, run.checked = nil, nil
    return
  end
  warnings.add(run.warnings, "late values", "the final reads", nil, pass.warning)
  if refutation or not can_repeat then
    warnings.add(run.warnings, "checks off", "whether the values also come without reads", nil,
      can_repeat and "the run that tests this did not reach its end"
        or "that needs a second run, with a --quiet-time that outlasts their delay")
  end
end

return late_pass
