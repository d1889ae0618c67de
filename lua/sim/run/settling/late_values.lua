--- Waits for the values that a run lacks, if its final reads have a deadline: Maelstrom's 10 s, or
--- --quiet-time. The run goes on, and repeats its last reads outside the history until they lack
--- nothing. The verdict on the history stands. If the values have come, sim.run.follow_up lets
--- sim.run.settling.proof decide whether they were late.
---
--- The probes of --recovery write, and a write may repair what a node lacks. So a run with
--- --recovery waits before its probes. Any other run waits after its verdict.

local convergence = require "sim.checkers.convergence"
local converge = require "sim.run.recovery.converge"
local crashes = require "sim.program.crashes"
local detect_defects = require "sim.verdict.detect.defects"
local detect_history = require "sim.verdict.detect.history"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local final_operations = require "sim.run.recovery.final_operations"
local finding = require "sim.verdict.finding"
local interrupts = require "sim.base.interrupts"
local lacks = require "sim.run.settling.lacks"
local lists = require "sim.base.lists"
local own_workload = require "sim.run.settling.own_workload"
local proof = require "sim.run.settling.proof"
local records = require "sim.record"
local results = require "sim.run.results"
local script_errors = require "sim.diagnosis.script_errors"
local settling = require "sim.run.settling"
local stale = require "sim.services.stale"
local timing = require "sim.record.timing"

--- The result of the wait for missing values.
---@class sim.Lateness
---@field wait sim.LongerWait
---@field arrival sim.LateArrival? set if later reads have lacked nothing

local late_values = {}

local PASSED = { ["valid?"] = true, ["by-f"] = {} } -- stands for the checkers that need no look

-- Returns the findings of the checkers that may only mean that values are missing.
---@param run sim.Driver
---@param checked sim.CheckedWorkload
---@return sim.Finding[]
local function lacks_in(run, checked)
  local record = records.freeze(run)
  local all = { workload = checked.result, details = checked.details, stats = PASSED,
    availability = PASSED,
    converged = run.contents and convergence.check(run.contents, run.rules.contents.noun) }
  local findings = {}
  ---@type sim.Report
  local function report(code, seen)
    table.insert(findings, finding.new(code, seen))
  end
  detect_history(record, report, all)
  detect_defects(record, report, all)
  return lists.filter(findings, lacks.may_be)
end

-- Repeats the final operations, and returns the history with them.
---@param run sim.Driver
---@param history sim.Operation[]
---@return sim.Operation[]
local function read_again(run, history)
  local own_history, own_round = run.history, run.round
  local _ <close> = setmetatable({}, { __close = function()
    run.history, run.round = own_history, own_round
  end })
  local last = history[#history]
  run.history = final_operations.kept(run, history)
  run.round = extension.is_file(run.workload) and (last and last.round or 1) + 1 or nil
  final_operations.perform(run, run.workers)
  return run.history
end

-- Repeats the reads of --converge, and returns the nodes' data.
---@param run sim.Driver
---@return sim.Contents[]
local function compare_again(run)
  local own_reads = run.content_reads
  local _ <close> = setmetatable({}, { __close = function() run.content_reads = own_reads end })
  return converge.read(run, run.timeout)
end

-- Waits until the reads lack nothing, and returns the result.
---@param run sim.Driver
---@param checked sim.CheckedWorkload
---@param lacking sim.Finding[]
---@return sim.Lateness
local function wait(run, checked, lacking)
  local reads = { history = run.history } -- the facts of the run that later reads replace
  local lacks_in_history = run.before_final_count
    and lists.find(lacking, function(found) return found.code ~= "diverged" end)
  local seconds, missed_seconds = settling.seconds(run), nil
  local arrival ---@type sim.LateArrival?
  ---@return sim.Look
  local function look()
    missed_seconds, seconds = seconds, settling.seconds(run)
    local view = setmetatable({}, { __index = function(_, key) return reads[key] or run[key] end })
    if lacks_in_history then
      reads.history = read_again(run, reads.history)
      checked = results.check_workload(view)
    end
    if run.contents then
      reads.contents = compare_again(run)
    end
    local is_judged = not lacks_in_history or checked.result["valid?"] ~= false
    local is_good = is_judged and not lacks_in(view, checked)[1]
    if is_good and not arrival then
      arrival = { seconds = seconds, missed_seconds = missed_seconds, work = run.world:work(),
        timer = settling.longest_timer(run, proof.MAX_TIMER) }
    end
    return { is_good = is_good, is_last = is_good, is_read = true,
      extent = settling.extent(checked.result) }
  end
  local settled = settling.wait(run, {
    first = { is_good = false, is_read = true, extent = settling.extent(checked.result) },
    look = look, is_decisive = run.opts.recovery ~= nil, max_seconds = run.max_wait,
    deadlines = { timing.back_off(run), run.opts.recovery } })
  return { wait = settling.in_vain(run, settled),
    arrival = settled.last.is_good and arrival or nil }
end

-- Returns the findings for which a run should wait, or nil if it should not.
---@param run sim.Run
---@param findings sim.Finding[]
---@return sim.Finding[]?
local function worth_a_wait(run, findings)
  local first = lists.find(findings, lacks.may_be)
  local has_waited = first and first.code ~= "diverged" and own_workload.reads_again(run)
  return not has_waited and lacks.values(run, first) and lists.filter(findings, lacks.may_be) or nil
end

-- Describes the first uncaught error in the nodes' logs.
---@param run sim.Driver
---@return string?
local function script_error(run)
  for _, id in ipairs(run.opts.nodes) do
    local count, first = crashes.find(run.world:unexcused_log(id))
    if count > 0 and script_errors.is_proven(run, id) then
      return ("script error on %s: %s"):format(id, first)
    end
  end
  return nil
end

--- Waits for the values that a run with --recovery lacks, before its probes. A run with a script
--- error has failed in any case, so it does not wait. See sim.CheckSteps.
---@param run sim.Driver
---@return boolean
function late_values.attempt(run)
  local is_refuted = run.settled and run.settled.needs_reads
  if not (run.opts.engine.is_virtual and (run.rules.final or run.contents))
    or run.reads_once or is_refuted or script_error(run) then
    return true
  end
  run.checked = run.checked or results.check_workload(run)
  local view = setmetatable({ results = { workload = run.checked.result } }, { __index = run })
  view.stale_reads = stale.blame(run.cluster.stale_answers or {}, view)
  local lacking = worth_a_wait(view, lacks_in(run, run.checked))
  run.lateness = lacking and wait(run, run.checked, lacking)
  return true
end

--- Waits for the values that a judged run lacks, and sets `run.lateness`. The run's record stays
--- valid if the wait fails. Servers get no such wait, because it would take minutes. Nor do
--- nodes whose bug the run has shown already.
---@param run sim.Driver
---@param record sim.Run
function late_values.after_verdict(run, record)
  local has_ended = record.interrupted or record.problems[1] or run.has_finished
  local has_proven_bug = finding.first(record.findings, "script error")
    or finding.first(record.findings, "endless retries")
  local lacking = not (has_ended or has_proven_bug or run.opts.engine.server)
    and worth_a_wait(record, record.findings)
  if not lacking then
    return
  end
  record.was_judged_undisturbed = not interrupts.is_pending()
  local checked = { result = record.results.workload, details = record.details.workload }
  local lateness, message = failure.catch(wait, run, checked, lacking)
  local crash = message or script_error(run)
  if message and (interrupts.is_pending() or select(2, run.world:ending())) then
    lateness = { wait = { gap = "interrupted" } }
  elseif crash then
    lateness = { wait = { seconds = settling.seconds(run), crash = crash } }
  end
  run.lateness = lateness
end

return late_values
