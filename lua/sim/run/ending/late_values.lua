--- Waits for the values that a run's history lacks, only to explain that failure. The run goes on,
--- and repeats its final reads and those of --converge until they lack nothing. The verdict on the
--- history stands. If the values have come, sim.run.follow_up asks for the proof.

local convergence = require "sim.checkers.convergence"
local converge = require "sim.run.recovery.converge"
local crashes = require "sim.program.crashes"
local detect_defects = require "sim.verdict.detect.defects"
local detect_history = require "sim.verdict.detect.history"
local failure = require "sim.base.failure"
local final_reads = require "sim.run.ending.final_reads"
local finding = require "sim.verdict.finding"
local interrupts = require "sim.base.interrupts"
local lacks = require "sim.run.ending.lacks"
local lists = require "sim.base.lists"
local open_wait = require "sim.run.ending.open_wait"
local own_workload = require "sim.run.ending.own_workload"
local records = require "sim.record"
local refutations = require "sim.checkers.refutations"
local results = require "sim.run.results"
local rounds = require "sim.record.rounds"
local script_errors = require "sim.diagnosis.script_errors"
local stale = require "sim.services.stale"
local timing = require "sim.record.timing"

--- The result of the wait for missing values.
---@class sim.Lateness
---@field wait sim.LongerWait
---@field arrival sim.LateArrival? set if later reads have lacked nothing

local late_values = {}

local PASSED = { ["valid?"] = true, ["by-f"] = {} } -- stands for the checkers that need no look

-- Returns the findings of the checkers.
---@param record sim.Run
---@param checked sim.CheckedWorkload
---@return sim.Finding[]
local function findings_of(record, checked)
  local all = { workload = checked.result, details = checked.details, stats = PASSED,
    availability = PASSED,
    converged = record.contents and convergence.check(record.contents, record.rules.contents.noun) }
  local findings = {}
  ---@type sim.Report
  local function report(code, seen)
    table.insert(findings, finding.new(code, seen))
  end
  detect_history(record, report, all)
  detect_defects(record, report, all)
  return findings
end

--- A failure that more time may explain.
---@class sim.Lack
---@field record sim.Run
---@field counted sim.EndRound?
---@field checked sim.CheckedWorkload
---@field findings sim.Finding[] all findings so far

-- Waits until the reads lack nothing, and returns the result. A failure that is proven anyway gets
-- no wait.
---@param run sim.Driver
---@param lack sim.Lack
---@param max_wait integer? see sim.RunHow
---@return sim.Lateness
local function wait(run, lack, max_wait)
  if refutations.has(lack.checked.result) then
    return { wait = { gap = "proven" } }
  end
  local wrong = lacks.wrong_result(lack.record, lack.findings)
  if wrong then
    return { wait = { gap = "proven", defect = wrong.location } }
  end
  local is_in_history = run.rules.final and lists.find(lack.findings, function(found)
    return lacks.may_be(found) and found.code ~= "diverged"
  end)
  ---@type sim.Look
  local function look(round, previous)
    if previous and is_in_history then
      final_reads.again(run, round)
      round.checked = results.check_workload(rounds.view(lack.record, round))
    end
    local checked = round.checked or lack.checked
    round.is_read, round.extent = true, open_wait.extent(checked.result)
    if not previous then
      round.lacks_values = true
      return false
    end
    round.contents = lack.record.contents and converge.read(run, run.timeout)
    local record = records.extend(lack.record,
      { history = round.history, contents = round.contents, wait = false })
    round.is_last = not (is_in_history and checked.result["valid?"] == false)
      and not lists.find(findings_of(record, checked), lacks.may_be)
    return round.is_last
  end
  local settled = open_wait.run(run, { role = "explanation", follows = lack.counted, look = look,
    is_decisive = function() return run.opts.recovery ~= nil end, max_seconds = max_wait,
    deadlines = { timing.back_off(run), run.opts.recovery } })
  return { wait = open_wait.in_vain(run, settled), arrival = rounds.arrival(run, "explanation") }
end

-- Whether a run lacks values that no wait has looked for yet.
---@param run sim.Run
---@param findings sim.Finding[]
---@return boolean
local function may_be_late(run, findings)
  local first = lists.find(findings, lacks.may_be)
  local has_waited = first and first.code ~= "diverged" and own_workload.reads_again(run)
  return not has_waited and lacks.values(run, first)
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

--- Whether a run is invalid whatever its nodes may do later, so that no probe needs to wait long.
---@param run sim.Driver
---@param found sim.Found
---@param checked sim.CheckedWorkload
---@return boolean
function late_values.has_proven_failure(run, found, checked)
  return refutations.has(checked.result)
    or found.lateness ~= nil and found.lateness.wait.gap == "proven"
    or run.opts.strict and not run.opts.engine.server and script_error(run) ~= nil
end

--- Whether a run must wait for missing values before its probes, if it lacks any. A run with a
--- script error has failed in any case, so it does not wait.
---@param run sim.Driver
---@param found sim.Found
---@return boolean
function late_values.precedes_probes(run, found)
  return run.opts.recovery ~= nil and run.opts.engine.is_virtual and not run.is_control
    and (run.rules.final or found.contents) ~= nil and not script_error(run)
end

--- Waits for the values that a run lacks, if it lacks any. Raises a failure if the run ends.
---@param run sim.Driver
---@param found sim.Found
---@param checked sim.CheckedWorkload
---@param max_wait integer? see sim.RunHow
---@return sim.Lateness?
function late_values.before_probes(run, found, checked, max_wait)
  local record = records.freeze(run, found)
  record.results = { workload = checked.result }
  record.stale_reads = stale.blame(run.cluster.stale_answers or {}, record)
  local lack = { record = record, counted = found.counted, checked = checked,
    findings = findings_of(record, checked) }
  return may_be_late(record, lack.findings) and wait(run, lack, max_wait) or nil
end

--- Waits for the values that a judged run lacks. Its record stays valid if the wait fails. Servers
--- get no such wait, because it would take minutes. Nor do nodes whose bug the run has shown.
---@param run sim.Driver
---@param record sim.Run
---@param counted sim.EndRound?
---@return sim.Lateness?
function late_values.after_verdict(run, record, counted)
  local has_proven_bug = finding.first(record.findings, "script error")
    or finding.first(record.findings, "endless retries")
  if record.interrupted or record.problems[1] or has_proven_bug or run.opts.engine.server
    or not may_be_late(record, record.findings) then
    return nil
  end
  record.was_judged_undisturbed = not interrupts.is_pending()
  local checked = { result = record.results.workload, details = record.details.workload }
  local lateness, message = failure.catch(wait, run,
    { record = record, counted = counted, checked = checked, findings = record.findings })
  local crash = message or script_error(run)
  if message and (interrupts.is_pending() or select(2, run.world:ending())) then
    return { wait = { gap = "interrupted" } }
  elseif crash then
    return { wait = { seconds = timing.after_load(run, run:time_us()), crash = crash } }
  end
  return lateness
end

return late_values
