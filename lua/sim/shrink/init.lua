--- Shrinks a failing run to the few nodes, faults and operations that matter, and builds its story.

local ablation = require "sim.shrink.ablation"
local cells = require "sim.verdict.cells"
local challenge_run = require "sim.shrink.challenge_run"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local follow_up = require "sim.run.follow_up"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local logs = require "sim.show.story.logs"
local look_inside = require "sim.show.look_inside"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local recording = require "sim.run.recording"
local reloads = require "sim.diagnosis.reloads"
local repetition = require "sim.run.repetition"
local reruns = require "sim.run.reruns"
local results = require "sim.run.results"
local run_passes = require "sim.shrink.passes"
local runner = require "sim.run.runner"
local scenario = require "sim.shrink.scenario"
local story = require "sim.show.story"
local timeline = require "sim.record.timeline"
local trials_of = require "sim.shrink.trials"
local verdicts = require "sim.show.verdict"

---@class sim.Shrunk
---@field command string
---@field look-inside string? the command that dumps its nodes
---@field provenance sim.Provenance?
---@field verdict string
---@field nodes integer
---@field faults integer
---@field operations integer
---@field runs integer how many runs the shrinking took
---@field story sim.Event[]
---@field swallowed string? an error after which a server's client reported success
---@field causes string[] see sim.shrink.ablation
---@field suspects sim.Suspect[] the causes, in the terms of explore's checklist
---@field cause-seeds integer
---@field failing-seeds integer?
---@field maelstrom boolean whether Maelstrom could produce it
---@field needs string[] the features of the run that Maelstrom lacks
---@field in-challenge sim.ChallengeFailure? a run of the challenge that shows the same bug
---@field our-limits string[]? that the run met, see sim.diagnosis.our_limits
---@field parting sim.Parting? where two runs of its command differed
---@field minimal boolean no single fault, operation or part of an operation can be removed
---@field from-seed integer? set if a later failing seed shrank further, see sim.explore.smallest
---@field go-on string? the command that shrinks it further, if the time or the budget has ended
---@field unfinished boolean? an interrupt or the clock ended the shrinking
---@field out-of-time boolean? the deadline ended the shrinking, not an interrupt

---@class sim.Limits
---@field given table<string, string|boolean> options that stay as they are
---@field args string[] the first arguments of the script, which stay
---@field faults string[] the kinds that a smaller run may have
---@field deadline number? by machine.now
---@field gives_up boolean? whether to stop after the cheap passes if very many faults remain

local shrinker = {}

local APART_US = 2000000 -- operations this far apart are assumed not to overlap
local MAX_PARTITION = 20 -- Maelstrom's longest partition, in seconds
-- The minimum seconds allowed for building the story.
local STORY_SECONDS, SERVER_STORY_SECONDS = 1, 30

local function keep_journal(world)
  world:journal() -- turns it on
end

-- Returns a variant that probably passes: the best scenario without its last fault or, if it has no
-- faults, with its operations spread apart. Also returns the story's phrase for that change.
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

-- Returns a run like the best one that passes, if it finds one.
local function passing_run(trials)
  local variant, condition = harmless_variant(trials)
  local run = variant and not interrupts.is_pending()
    and runner.run(scenario.describe(variant), keep_journal)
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
    and reruns.run(trials.run, { changes = { skips_reloads = true } })
  return run and trials:shows_bug(run)
end

-- Builds the story. If time is left, it repeats the best run to record its messages and steps. If
-- that repeat has another fingerprint, it also returns where the two runs diverged.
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

-- Runs the initial scenario, and returns whether it fails. It adds --strict if the bug is a defect,
-- which fails a command only with that option.
local function begin(trials, opts)
  if not trials:try({ opts = opts }) then
    return false
  elseif trials.run.decision.mark == "INVALID" and trials.run.decision.cause == trials.bug then
    return true
  end
  trials.bug = nil
  trials:try({ opts = description.vary(opts, { strict = true }) })
  return true
end

-- In a smaller run, Maelstrom's checker may overlook a loss. Then only --strict fails the command.
local function keep_failing(trials)
  if trials.run.decision.mark == "DEFECT" then
    trials:try(scenario.with_options(trials.best, { strict = true }))
  end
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

-- Whether the command lists all faults and operations.
local function is_listed(trials)
  return (trials.best.faults or not trials.run.faults[1])
    and (trials.best.load or not scenario.load_of(trials.run)[1]) and true
end

--- Shrinks a run. Raises a failure if it cannot run, or is interrupted before the first run ends.
---@param opts sim.Description
---@param limits sim.Limits
---@param shown table see sim.base.progress
---@return sim.Shrunk? shrunk nil if the run does not fail
---@return sim.Description? opts of the shrunk run
function shrinker.run(opts, limits, shown)
  local trials = trials_of.new(function(self)
    shown:step(self.runs, self.run and ("shrunk to %s and %s"):format(
      format.count(#self.run.opts.nodes, "node"), format.count(#self.run.faults, "fault")))
  end)
  machine.deadline(limits.deadline)
  machine.keep_code(true)
  local found, why, status = failure.catch(function()
    return begin(trials, opts) and shrink(trials, limits)
  end)
  if opts.engine.is_script and limits.deadline then -- building the story takes a few short runs
    machine.deadline(math.max(limits.deadline, machine.now() + STORY_SECONDS))
  -- without a repeat, the story would have no logs
  elseif opts.engine.server and limits.deadline then
    machine.deadline(math.max(limits.deadline, machine.now() + SERVER_STORY_SECONDS))
  end
  local events, parting, needs_reloads, challenge
  if trials.run then
    failure.catch(keep_failing, trials) -- the time may be up
    needs_reloads = not fails_without_reloads(trials)
    trials.run = follow_up.of(trials.run)
    events, parting = story_of(trials, needs_reloads)
    challenge = challenge_run.find(trials, ablation.unknown(trials.run).beyond[1] ~= nil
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
  local verdict = verdicts.plain(verdicts.of(run))
  local notices = verdicts.limits(verdict)
  local swallowed = run.cluster.servers and run.cluster.servers.swallowed[1]
  return {
    command = run.command, verdict = verdicts.line(verdict), [verdicts.KEY] = verdict,
    nodes = #run.opts.nodes, provenance = provenance.of(run),
    faults = #run.faults,
    ["our-limits"] = notices[1] and notices or nil,
    operations = #scenario.load_of(run), runs = trials.runs, story = json.array(events),
    causes = found.causes, ["cause-seeds"] = found.seeds, ["failing-seeds"] = found.failing,
    suspects = challenge and not challenge["has-faults"] and json.array()
      or cells.suspects(run, found.seeds > 0 and found.causes or nil),
    ["in-challenge"] = challenge,
    maelstrom = run.policy == "maelstrom" and #found.beyond == 0,
    swallowed = swallowed and swallowed.text,
    needs = found.beyond, parting = parting, unfinished = why and true or nil,
    ["out-of-time"] = why and not interrupts.is_pending() or nil,
    ["look-inside"] = look_inside.command(run.opts),
    minimal = found.is_complete and is_listed(trials) or false,
    ["go-on"] = not found.is_complete and printer.command(run.opts, { command = "shrink" }) or nil,
  }, run.opts
end

return shrinker
