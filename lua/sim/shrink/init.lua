--- Shrinks a failing run to the few nodes, faults and operations that matter, and builds its story.

local ablation = require "sim.shrink.ablation"
local accounts = require "sim.show.account"
local cells = require "sim.verdict.cells"
local challenge_run = require "sim.shrink.challenge_run"
local deployment = require "sim.shrink.deployment"
local description = require "sim.options.description"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local lacks = require "sim.run.ending.lacks"
local lists = require "sim.base.lists"
local logs = require "sim.show.story.logs"
local machine = require "hearsay.machine"
local next_step = require "sim.show.next_step"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local reach = require "sim.diagnosis.reach"
local recording = require "sim.run.recording"
local records = require "sim.record"
local reloads = require "sim.diagnosis.reloads"
local repetition = require "sim.run.repetition"
local results = require "sim.run.results"
local run_passes = require "sim.shrink.passes"
local runs = require "sim.run"
local scenario = require "sim.shrink.scenario"
local story = require "sim.show.story"
local timeline = require "sim.record.timeline"
local trials_of = require "sim.shrink.trials"
local verdicts = require "sim.show.verdict"

---@class sim.Shrunk
---@field command string
---@field look-inside string? the command that dumps the state of the run's nodes
---@field provenance sim.Provenance?
---@field verdict string
---@field account sim.Account the result of the smallest run; a file has only its verdict record
---@field first-failure string? the headline of the run before shrinking, if the user's own checker
---   has failed it with other words than the smallest run
---@field nodes integer
---@field faults integer
---@field operations integer
---@field runs integer how many runs the shrinking took
---@field story sim.Event[]
---@field swallowed string? an error after which a server's client reported success
---@field causes string[] the kinds of faults without which the run passes
---@field suspects sim.Suspect[] the suspected causes, for the list of tested faults that `explore`
---   prints
---@field deployment sim.DeploymentRole? set if the first run had --from
---@field cause-seeds integer how many seeds passed without each cause
---@field failing-seeds integer? how many of those seeds fail with all faults
---@field maelstrom boolean whether Maelstrom could produce it
---@field needs string[] the features of the run that Maelstrom lacks
---@field in-challenge sim.ChallengeFailure? a run of the challenge that shows the same bug
---@field our-limits string[]? notices about the simulator's limits that the run reached
---@field parting sim.Parting? where two runs of the command diverged, if they did
---@field minimal boolean true if no single fault, operation or part of an operation can be removed
---@field from-seed integer? a later failing seed, if `explore` shrank that one to a smaller run
---@field go-on string? the command that resumes shrinking, if the time or the budget ran out
---@field unfinished boolean? true if an interrupt or the deadline ended the shrinking
---@field out-of-time boolean? true if it was the deadline
---@field server-messages integer? the messages that the nodes sent to nodes and services
---@field out-of-budget boolean? true if the shrinker used up its budget of work, which does not
---   depend on the clock, before it had tried to remove each fault and operation

---@class sim.Limits
---@field given table<string, string|boolean> the user's options, which the shrinker must not change
---@field args string[] the first arguments of the script, which the shrinker must keep
---@field faults string[] the kinds of faults that a smaller run may have
---@field deadline number? when to stop, on the clock of machine.now
---@field gives_up boolean? whether to stop after the cheap passes if very many faults remain

local shrinker = {}

local APART_US = 2000000 -- operations this far apart are assumed not to overlap
local MAX_PARTITION = 20 -- Maelstrom's longest partition, in seconds
-- The minimum seconds allowed for building the story.
local STORY_SECONDS, SERVER_STORY_SECONDS = 1, 30

local function keep_journal(world)
  world:journal() -- turns it on
end

-- Changes the smallest failing scenario so that it probably passes, for comparison. It removes the
-- last fault or, if there is no fault, spreads the operations apart. The second result describes
-- the change to the user, as in "Without the partition at 0.500 s".
local function harmless_variant(trials)
  local best, rest, last = trials.best, lists.append({}, trials.best.faults or {}), 1
  for at, fault in ipairs(rest) do
    last = fault.from_us >= rest[last].from_us and at or last
  end
  if rest[1] then
    local fault = table.remove(rest, last)
    return scenario.with(best, { faults = rest }),
      ("Without the %s at %s"):format(fault.name, format.seconds(fault.from_us * 1000))
  elseif best.load and best.load[2] and not trials.run.faults[1] then
    local load = {}
    for at, request in ipairs(best.load) do
      load[at] = scenario.with(request, { time_us = at * APART_US })
    end
    return scenario.with_options(scenario.with(best, { load = load }),
      { ["time-limit"] = #load * APART_US // 1000000 + 1 }),
      ("With the operations %d s apart"):format(APART_US // 1000000)
  end
end

-- Runs a slightly changed variant of the best scenario, for the story to compare with. Returns it
-- only if it does not show the bug.
local function passing_run(trials)
  local variant, condition = harmless_variant(trials)
  local run = variant and not interrupts.is_pending()
    and runs.make(scenario.describe(variant), keep_journal)
  local _ <close> = run and run.world or nil
  if run and not run.interrupted and not trials:shows_bug(run) then
    return { run = run, condition = condition, log = run.opts.engine.server and logs.read(run) }
  end
end

-- Whether the bug is known to show without the simulator's checks of `save` and `load`.
local function fails_without_reloads(trials)
  if not trials.run.reloads[1] then
    return true
  end
  local run = not interrupts.is_pending()
    and runs.again(trials.run, { changes = { skips_reloads = true } })
  return run and trials:shows_bug(run)
end

-- Tells whether the values that the smallest run lacks are late or lost. The shrinker's runs do not
-- wait for them, so this needs one more run.
local function followed_up(run)
  local may_be_late = lacks.values(run, lists.find(run.findings, lacks.may_be))
  local waiting = may_be_late and not run.opts.recovery and runs.again(run, { tells_late = true })
  return follow_up.of(waiting and records.extend(run, { lateness = waiting.lateness }) or run)
end

-- Builds the timeline that explains the smallest failing run. If time is left, it repeats that run
-- to record its messages and steps. If the repeat behaves differently, it also returns where the
-- two runs diverged.
local function story_of(trials, needs_reloads)
  local passing = passing_run(trials)
  local run = not interrupts.is_pending() and recording.repeat_run(trials.run)
  local _ <close> = run and run.world or nil
  if run and not run.interrupted then
    if repetition.needs_check(run.opts) and run.fingerprint ~= trials.run.fingerprint then
      return story.build(trials.run, false), repetition.compare(trials.run, run)
    end
    run = results.amend(run, { wait = trials.run.wait, slow_reply = trials.run.slow_reply })
    return story.build(run, true, passing, not needs_reloads)
  end
  return story.build(trials.run, false)
end

-- Runs the initial scenario, and returns whether it fails. It adds --strict if the bug is a defect.
-- A broken invariant then ends the run, and the printed command names the same cause. The second
-- result says whether the checker itself rejects the scenario for that bug.
local function begin(trials, opts)
  if not trials:try({ opts = opts }) then
    return false
  elseif trials.run.decision.checker_valid == false and trials.run.decision.cause == trials.bug then
    return true, true
  end
  trials.bug = nil
  trials:try({ opts = description.vary(opts, { strict = true }) })
  return true
end

-- Adds --operations to a generated load, so that the printed command passes once the bug is fixed.
-- Otherwise a short load could fail because some kind of operation never succeeds.
local function limit_load(trials)
  local opts, count = trials.run.opts, #scenario.load_of(trials.run)
  if not (opts.load or opts.operations) and count > 0 and not trials:needs_success() then
    trials:try(scenario.with_options(trials.best, { operations = count }))
  end
end

local function shrink(trials, limits)
  local found = run_passes(trials, limits)
  limit_load(trials)
  return found
end

-- Returns the headline of a run that a user's `check` has failed. Such a checker may rely on an
-- operation that the shrinker drops, and then fail a smaller run for another reason.
---@param run sim.Run
---@return string?
local function own_checkers_failure(run)
  local found = extension.is_file(run.workload) and finding.first({ run.decision.cause }, "history")
  local is_own = found
    and not (run.rules.has_model and assert(found.evidence.result).model.witness)
  return is_own and accounts.of(run).headline or nil
end

-- Whether the command lists all faults and operations.
local function is_listed(trials)
  return (trials.best.faults or not trials.run.faults[1])
    and (trials.best.load or not scenario.load_of(trials.run)[1]) and true
end

--- Shrinks a run. Raises a failure if it cannot run, or is interrupted before the first run ends.
---@param opts sim.Description
---@param limits sim.Limits
---@param shown table the progress display, from sim.base.progress
---@return sim.Shrunk? shrunk # the result; nil if the run does not fail
---@return sim.Description? opts # the options of the shrunk run
---@return string? workload # its workload, which the options may leave open
function shrinker.run(opts, limits, shown)
  local trials = trials_of.new(function(self)
    shown:step(self.runs, self.run and ("shrunk to %s and %s"):format(
      format.count(#self.run.opts.nodes, "node"), format.count(#self.run.faults, "fault")))
  end)
  machine.deadline(limits.deadline)
  machine.keep_code(true)
  local fails, is_rejected, role, first
  local found, why, status = failure.catch(function()
    fails, is_rejected = begin(trials, opts)
    first = fails and own_checkers_failure(trials.run) or nil
    local causes = fails and shrink(trials, limits)
    role = causes and opts.from and deployment.role(trials, opts, causes.causes)
    return causes
  end)
  if opts.engine.is_script and limits.deadline then -- building the story takes a few short runs
    machine.deadline(math.max(limits.deadline, machine.now() + STORY_SECONDS))
  -- A server's story needs time to repeat the run, since only the repeat provides the logs.
  elseif opts.engine.server and limits.deadline then
    machine.deadline(math.max(limits.deadline, machine.now() + SERVER_STORY_SECONDS))
  end
  local events, parting, needs_reloads, challenge
  if trials.run then
    needs_reloads = not fails_without_reloads(trials)
    trials.run = followed_up(trials.run)
    events, parting = story_of(trials, needs_reloads)
    challenge = challenge_run.find(trials, ablation.unknown(trials.run).beyond[1] ~= nil
      or reach.needs_main_branch(reach.kinds(trials.run))
      or timeline.longest(trials.run.faults) > MAX_PARTITION, limits.given)
  end
  machine.deadline()
  machine.keep_code(false)
  shown:clear()
  failure.need(not why or status == failure.INTERRUPTED and trials.run, why, status)
  local run = trials.run
  if not run then
    return nil
  end
  found = found or ablation.unknown(run)
  if needs_reloads then
    table.insert(found.beyond, reloads.NAME)
  end
  if not found.beyond[1] and timeline.longest(run.faults) > MAX_PARTITION then
    table.insert(found.beyond, "outage that long by default")
  end
  local account = accounts.plain(accounts.of(run))
  if is_rejected then -- the checker misses the bug only in a run as small as this one
    account.overlooked = nil
  end
  local verdict = verdicts.plain(verdicts.of_account(account))
  local notices = verdicts.limits(verdict)
  local inside = next_step.look_inside(run.opts)
  local swallowed = run.cluster.servers and run.cluster.servers.swallowed[1]
  return {
    command = run.command, verdict = verdicts.line(verdict), [verdicts.KEY] = verdict,
    account = account, nodes = #run.opts.nodes, provenance = provenance.of(run),
    faults = #run.faults, ["first-failure"] = first ~= account.headline and first or nil,
    ["our-limits"] = notices[1] and notices or nil,
    operations = #scenario.load_of(run), runs = trials.runs, story = json.array(events),
    causes = found.causes, ["cause-seeds"] = found.seeds, ["failing-seeds"] = found.failing,
    suspects = challenge and not challenge["has-faults"] and json.array()
      or cells.suspects(run, found.seeds > 0 and found.causes or nil),
    ["in-challenge"] = challenge,
    deployment = role or opts.from and deployment.role(trials, opts, {}) or nil,
    maelstrom = run.policy == "maelstrom" and #found.beyond == 0,
    swallowed = swallowed and swallowed.text,
    needs = found.beyond, parting = parting, unfinished = why and true or nil,
    ["out-of-time"] = why and not interrupts.is_pending() or nil,
    ["server-messages"] = run.counts.servers.sent,
    ["out-of-budget"] = found.is_complete == false or nil,
    ["look-inside"] = inside and inside.command,
    minimal = found.is_complete and is_listed(trials) or false,
    ["go-on"] = not found.is_complete and printer.command(run.opts, { command = "shrink" }) or nil,
  }, run.opts, run.workload
end

return shrinker
