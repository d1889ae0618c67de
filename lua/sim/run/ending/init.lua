--- The end of a run: everything between the healing of its faults and its verdict.
---
--- The nodes get time, and we look at them again and again. Each look is a round: it makes the
--- workload's final reads, asks for the nodes' contents, or compares their replicas. All waits use
--- one loop (loop.lua), which appends each round to `run.rounds`. No round is removed or rewritten.
--- sim.record.rounds then chooses the round that counts, and its reads join the history.
---
--- The stages are as follows. A stage that does not apply to a run is skipped.
---
--- 1. Nodes with a failed disk restart. If faults have left clients too little time to succeed, the
---    load goes on for a while.
--- 2. The final reads come 10 s after the load, or after --quiet-time. Maelstrom reads only once,
---    and so do we in any run that it supports, such as a challenge. Servers, and other runs with
---    --recovery, repeat the reads while they lack values, for 60 s or a longer --recovery.
--- 3. A user's workload has no deadline, unless --quiet-time sets one. While its checker fails, or
---    its services may get calls, the run goes on until its outcome is steady (open_wait.lua).
--- 4. The history is now complete. The last round of stages 2 and 3 counts. But if stage 3 has not
---    helped, its first round counts, which shows the same failure in a shorter history.
--- 5. --converge reads the nodes' contents, the sets and CRDTs that the nodes gossip are compared,
---    and the probes of --recovery test that the nodes serve again (sim.run.recovery).
--- 6. The run is judged (verdict.lua). If the round that counts lacks values, the reads are
---    repeated only to explain that (late_values.lua). This lasts until the values come, or have
---    stayed away for at least a minute and four firings of the nodes' longest timer. A probe's
---    write might repair what a node lacks, so a run with --recovery does this before its probes.
---
--- A value is missing if the first final reads lack it. Its delay is the time from the end of the
--- load until later reads show it. Those reads prove nothing, since a read may have set off the
--- delivery. So after the verdict, sim.run repeats the run: the repeat waits for twice the delay,
--- and reads only once. If it lacks the value, and its nodes still send messages or have a timer
--- that has not fired four times, a second repeat waits for at least eight times the delay.
---
--- A missing value is then one of the following:
---
--- - It is late if a repeat has it. If it came in stage 2 or 3, the run passes with a warning. If
---   it came in stage 6, as any late value of a challenge does, the run is invalid.
--- - It is lost if no later read shows it, or if no repeat has it. The run is invalid.
--- - It is neither if the run also has a wrong result, such as a value that nobody sent. The run
---   is invalid for that result, and skips the waits of stages 3 and 6 and the long probes.
---
--- Some runs leave the question open, and say so. A run in real time or of servers is not repeated,
--- so reads that pass in stage 2 or 3 are believed. A run that fails in stage 3 gets the mark "?"
--- if a longer wait costs too much to simulate, or if skipping time helps (due_times.lua).

local converge = require "sim.run.recovery.converge"
local failed_disks = require "sim.run.recovery.failed_disks"
local failure = require "sim.base.failure"
local final_reads = require "sim.run.ending.final_reads"
local last_changes = require "sim.run.recovery.last_changes"
local late_values = require "sim.run.ending.late_values"
local more_load = require "sim.run.recovery.more_load"
local own_workload = require "sim.run.ending.own_workload"
local pending = require "sim.diagnosis.pending"
local recovery = require "sim.run.recovery"
local replicas = require "sim.run.recovery.replicas"
local results = require "sim.run.results"
local rounds = require "sim.record.rounds"
local starts = require "sim.run.recovery.starts"
local warnings = require "sim.base.warnings"

--- The results of the stages so far. They outlive a failure that ends the run in a later stage.
--- sim.Run explains the fields that have no description here.
---@class sim.Found: sim.Recovered
---@field counted sim.EndRound? the round that counts
---@field checked sim.CheckedWorkload? the checker's result for that round, if it is known already
---@field duration_us integer?
---@field late_pass sim.LateArrival?
---@field wait sim.LongerWait?
---@field settling_seconds integer?
---@field lateness sim.Lateness?
---@field contents sim.Contents[]?
---@field content_reads sim.ContentRead[]?
---@field has_no_read_back true?
---@field has_compared_replicas true?

local ending = {}

local SAVING = 0.5 -- the seconds from Maelstrom's last operation until it stops the nodes

-- Stages 1 to 3.
---@param run sim.Driver
---@param how sim.RunHow
---@param found sim.Found
---@param stop_census fun()
local function read_until_known(run, how, found, stop_census)
  failed_disks(run)
  more_load(run)
  found.has_no_read_back = last_changes(run)
  if run.rules.final then
    final_reads.after_load(run, how.reads_once)
  elseif run.opts.quiet_time then
    run:wait(run.opts.quiet_time)
  end
  local last = rounds.counting(run)
  found.pending = pending.read(rounds.view(run, last))
  stop_census()
  local duration_us = run:time_us()
  found.duration_us = duration_us
  run:wait(SAVING)
  if own_workload.applies(run) then
    found.duration_us = nil -- a failure during the wait ends the run at its own time
    local outcome = own_workload.settle(run, last, duration_us, how.max_wait)
    found.duration_us, found.settling_seconds = outcome.duration_us, outcome.settling_seconds
    if outcome.wait then
      found.wait, found.pending = outcome.wait, pending.read(rounds.view(run, last))
    end
  end
end

--- Runs stages 1 to 4. Raises a failure if the run ends meanwhile.
---@param run sim.Driver a run whose faults have all healed
---@param how sim.RunHow
---@param found sim.Found gets the results
---@param stop_census fun()
function ending.complete_history(run, how, found, stop_census)
  local message, status = run:try(read_until_known, how, found, stop_census)
  local counted = rounds.counting(run, how.loss ~= nil)
  if counted then
    table.move(counted.history, #run.history + 1, #counted.history, #run.history + 1, run.history)
    found.counted, found.checked = counted, not run.cluster.services and counted.checked or nil
  end
  failure.need(not message, message, status)
  local pass = rounds.late_pass(run)
  if pass and how.loss then
    found.wait, found.duration_us = how.loss, pass.missed.duration_us or pass.missed.ended_us
  elseif pass then
    found.late_pass = pass
    warnings.add(run.warnings, "late values", "the final reads", nil,
      ("they passed only %d s after the load%s"):format(pass.seconds,
        pass.missed.role == "outcome" and ". To set a deadline, use --quiet-time" or ""))
  end
end

--- Runs stage 5. Its operations and messages are not counted. Raises a failure if the run ends.
---@param run sim.Driver
---@param how sim.RunHow
---@param found sim.Found gets the results
function ending.check_nodes(run, how, found)
  local function checked()
    found.checked = found.checked or results.check_workload(run)
    return found.checked
  end
  found.starting = starts.unfinished(run)
  found.contents, found.content_reads = converge.check(run)
  if not (how.reads_once or how.loss) and late_values.precedes_probes(run, found) then
    found.lateness = late_values.before_probes(run, found, checked(), how.max_wait)
  end
  found.has_compared_replicas = replicas.compare(run, checked, found.contents)
  recovery.probe(run, found, found.counted, function()
    return not run.is_control and late_values.has_proven_failure(run, found, checked())
  end)
end

return ending
