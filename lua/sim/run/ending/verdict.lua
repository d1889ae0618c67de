--- Judges a run that has ended. A verdict may raise questions that the run's open world can still
--- answer, so the run may go on after it, and be judged again.

local decide = require "sim.verdict.decide"
local due_times = require "sim.run.ending.due_times"
local finding = require "sim.verdict.finding"
local late_values = require "sim.run.ending.late_values"
local lists = require "sim.base.lists"
local overwrites = require "sim.services.overwrites"
local policy = require "sim.verdict.policy"
local records = require "sim.record"
local results = require "sim.run.results"
local second_chance = require "sim.run.recovery.second_chance"
local stale = require "sim.services.stale"
local timers = require "sim.run.recovery.timers"
local witness = require "sim.diagnosis.witness"

-- Returns the record of a run, with its findings and results.
---@param run sim.Driver
---@param found sim.Found
---@param checked sim.CheckedWorkload?
---@return sim.Run
local function judge(run, found, checked)
  local record = records.freeze(run, found)
  record.wait = found.wait
  record.results, record.details = results.build(record, checked)
  return record
end

-- Judges a run once more with its probes. They stay in its history if they show a wrong value.
---@param run sim.Driver
---@param found sim.Found
---@param record sim.Run
---@return sim.Run
local function judge_probes(run, found, record)
  local probed = judge(setmetatable({ duration_us = run:time_us(),
    history = lists.append(lists.append({}, run.history), run.probes) }, { __index = run }), found)
  local is_wrong = finding.has(probed.decision.cause, "wrong result")
  record.judged_probes = run.probes
  return (is_wrong or probed.interrupted) and probed or record
end

-- Returns the kinds of operations that never succeeded, if that is the worst about a judged run.
---@param record sim.Run
---@return string[]?
local function kinds_without_success(record)
  local cause = decide(record.findings, policy.of(record, "strict")).cause
  return cause and cause.code == "no success"
    and lists.map(finding.all(record.findings, cause.code), function(found)
      return found.location
    end) or nil
end

---@param run sim.Driver
---@return table<string, string>
local function logs_of(run)
  local servers, logs = run.cluster.servers, {}
  for _, id in ipairs(lists.append({ servers and servers.client_host or nil }, run.opts.nodes)) do
    logs[id] = run.world:log(id)
  end
  return logs
end

---@param run sim.Driver
---@param how sim.RunHow
---@param found sim.Found
---@return sim.Run
return function(run, how, found)
  local opts, record = run.opts, judge(run, found, found.checked)
  local kinds = (opts.load or opts.operations) and not how.without_second_chance
    and kinds_without_success(record)
  if kinds and not (run.problems[1] or found.has_finished) then
    run:try(function() found.has_recovered = second_chance(run, kinds) or found.has_recovered end)
    record = judge(run, found)
  end
  if found.has_whole_probes and record.decision.checker_valid ~= false
    and not record.interrupted then
    record = judge_probes(run, found, record)
  end
  record.overwrites = overwrites.blame(run.cluster.overwrites, record, witness.operations)
  record.stale_reads = stale.blame(run.cluster.stale_answers or {}, record)
  record.logs = logs_of(run)
  record.was_hurried = lists.find(run.rounds, function(round) return round.ending == "hurried" end)
    and true
  local has_read_again = found.counted and found.counted.number
  if opts.engine.is_virtual and (record.findings[1] or has_read_again) then -- see sim.run.follow_up
    record.timers, record.turns, record.work = timers.of(run), timers.turns(run), run.world:work()
    record.lateness = found.lateness
    if how.tells_late and not opts.recovery then
      record.lateness = late_values.after_verdict(run, record, found.counted)
    end
    record = due_times.review(run, record, found.counted)
  end
  return record
end
