--- Shrinks a failing run to the few nodes, faults and operations that matter, and tells its story.

local ablation = require "sim.explore.ablation"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"
local redraw = require "sim.explore.redraw"
local reduce = require "sim.explore.reduce"
local repetition = require "sim.run.repetition"
local rivals = require "sim.explore.rivals"
local runner = require "sim.run.runner"
local scenario = require "sim.explore.scenario"
local story = require "sim.show.story"
local trials_of = require "sim.explore.trials"
local verdicts = require "sim.show.verdict"

---@class sim.Shrunk
---@field command string
---@field verdict string
---@field nodes integer
---@field faults integer
---@field operations integer
---@field runs integer that it took
---@field story sim.Event[]
---@field causes string[] see sim.explore.ablation
---@field cause-seeds integer
---@field failing-seeds integer?
---@field maelstrom boolean whether Maelstrom could produce it
---@field needs string[] what it has and Maelstrom lacks
---@field two-bugs string? why the run that it began with may show another bug
---@field our-limits string[]? that the run met, see sim.diagnosis.our_limits
---@field parting sim.Parting? where two runs of its command differed
---@field minimal boolean no single fault, operation or step of one can go
---@field from-seed integer? it is not from the first failure, see sim.explore.smallest
---@field go-on string? the command that shrinks it further, if the time or the budget has ended
---@field unfinished boolean? an interrupt or the clock ended the shrinking

---@class sim.Limits
---@field given table<string, string|boolean> options that stay as they are
---@field args string[] the first arguments of the script, which stay
---@field faults string[] the kinds that a smaller run may have
---@field deadline number? by machine.now
---@field gives_up boolean? it stops after the cheap steps if the run is still very large

local shrinker = {}

local MAX_WRITTEN = 3000 -- operations that are written out while it shrinks
local MAX_PRINTED = 40 -- operations in the command that it prints
local FEW_FAULTS, FEW_OPERATIONS = 4, 4
local LARGE, VERY_LARGE = 8, 20 -- faults or operations
local REDRAWS = 2
local APART_US = 2000000 -- operations that do not overlap
local TELLING = 1 -- seconds
local SINGLES_BUDGET = 2 -- times that of the other steps

-- Options that a run may not need, the least harmless first.
local OPTIONAL = { "no-head-of-line", "batch-time", "sync-time", "latency-dist", "latency",
  "topology", "recovery", "concurrency", "key-count", "loss", "mix", "contention", "warm-up" }

local function size_of(trials)
  return #trials.run.opts.nodes + #trials.run.faults + #scenario.load_of(trials.run)
end

-- Takes away operations with their faults, and then faults alone, while that gains something.
local function remove_stretches(trials)
  trials.work = 0
  repeat
    local size = size_of(trials)
    if trials.best.load and trials.best.faults then
      reduce.stretches(trials, 0.25)
    end
    reduce.faults(trials, 1, 0.25)
  until size_of(trials) == size or not trials:has_budget(0.25)
end

-- Draws the faults anew for a short load, while more than so many faults or operations remain.
local function resample(trials, first, limits, few)
  local may_redraw = not (limits.given.load or limits.given.faults)
    and (first.adversary[1] or first.ambush[1] or first.nemesis[1])
  for _ = 1, may_redraw and REDRAWS or 0 do
    local best, run, size = trials.best, trials.run, size_of(trials)
    trials.work = 0
    if #scenario.load_of(run) <= few and #run.faults <= LARGE
      or not redraw.try(trials, first, 1) then
      break
    elseif reduce.fix_faults(trials) then
      remove_stretches(trials)
      reduce.singles(trials, 0.25)
    end
    if not trials.best.faults or size_of(trials) > size then
      trials.best, trials.run = best, run
    end
  end
  trials.work = 0
end

-- Takes away what it can from a run whose faults and operations are written out, if they can be.
local function remove_parts(trials, limits)
  local optional = lists.filter(OPTIONAL, function(name) return limits.given[name] == nil end)
  local function simplify()
    reduce.options(trials, optional, limits.args)
    if not trials.best.opts.recovery and limits.given["may-refuse"] == nil then
      reduce.options(trials, { "may-refuse" }, trials.best.opts.args) -- else a follower is stuck
    end
    if not limits.given["node-count"] and not limits.given.nodes then
      reduce.nodes(trials)
    end
  end
  reduce.faults(trials, 1, 0.3)
  reduce.span(trials)
  reduce.load(trials, 1, 0.5)
  reduce.span(trials)
  simplify()
  reduce.faults(trials, 4, 0.7)
  reduce.load(trials, 2, 0.8)
  if #trials.run.faults > FEW_FAULTS then
    reduce.faults(trials, 16, 1)
  end
  repeat -- small runs are cheap, and each gain may allow another
    local size = size_of(trials)
    reduce.to_simpler(trials, limits.faults)
    reduce.widen(trials)
    simplify()
    reduce.faults(trials, 6, 0.4)
    reduce.load(trials, 6, 0.4)
  until size_of(trials) == size or not trials:has_budget(0.4)
end

-- Keeps two nodes if the run needs its faults, while one node alone fails without any. That is
-- another bug, such as a leader that waits for votes from nobody.
local function rule_out_one_node(trials)
  local alone = scenario.with_options(scenario.with(trials.best, { faults = {} }),
    { ["node-count"] = 1, nodes = false })
  if trials.best.opts.load then
    alone.load = lists.map(trials.best.opts.load, function(request)
      return scenario.with(request, { worker = 0 })
    end)
  end
  if trials.run.faults[1] and #trials.run.opts.nodes > 1 and trials:count_failing(alone, 1) > 0 then
    trials.min_nodes = 2
  end
end

local function shrink(trials, limits)
  local first = trials.best.opts
  if trials.run.faults[1] then
    trials:try_seeds(scenario.with(trials.best, { faults = {} }), 4)
  end
  if not limits.given["node-count"] and not limits.given.nodes then
    rule_out_one_node(trials)
    reduce.node_count(trials)
  end
  local census = trials.run.rules.census
  if census and census.settling then -- without that time a slow node would fail too
    limits = scenario.with(limits, { given = scenario.with(limits.given, { recovery = true }) })
  end
  if not limits.given.recovery then -- its operations could stand in for those of the story
    reduce.options(trials, { "recovery" }, trials.best.opts.args)
  end
  reduce.fix_faults(trials)
  if #trials.run.history > MAX_PRINTED and not trials.best.opts.given.load then
    reduce.load_end(trials)
  end
  local drawn = trials.best
  local is_written = #trials.run.history <= MAX_WRITTEN and reduce.fix_load(trials)
  if first.read_back then
    reduce.reads(trials)
  end
  reduce.faults(trials, 1, 0.1)
  reduce.load(trials, 1, 0.2)
  reduce.singles(trials, 0.25)
  if first.adversary[1] and trials.run.faults[1] then
    remove_stretches(trials)
    resample(trials, first, limits, FEW_OPERATIONS)
  end
  if limits.gives_up and #trials.run.faults > VERY_LARGE and first.adversary[1] then
    return ablation.unknown(trials.run)
  end
  remove_parts(trials, limits)
  reduce.singles(trials, 0.5)
  if is_written and trials.run.faults[1] and not first.adversary[1] then
    local best = trials.best
    resample(trials, first, limits, LARGE)
    if trials.best ~= best then
      remove_parts(trials, limits)
    end
  end
  if is_written and #trials.best.load > MAX_PRINTED and not drawn.opts.given.load then
    trials.work = trials.work // 2
    trials:try(drawn)
    remove_parts(trials, limits)
  end
  if not limits.given.concurrency then
    reduce.clients(trials)
  end
  while true do
    reduce.span(trials)
    reduce.times(trials)
    local is_complete = reduce.singles(trials, SINGLES_BUDGET)
    local found = ablation.find(trials)
    if found then
      found.is_complete = is_complete
      return found
    end
    reduce.load(trials, 1, 1)
  end
end

local function keep_journal(world)
  world:journal() -- turns it on
end

-- The best scenario without its last fault; or, if it has none, with one operation after the other.
-- Also returns how a story says that.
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
      { ["time-limit"] = #load * APART_US // 1000000 + 1 }), "If no operations overlap"
  end
end

-- Returns a run like the best one that passes, if it finds one.
local function passing_run(trials)
  local variant, condition = harmless_variant(trials)
  local run = variant and machine.wait(0) and runner.run(scenario.describe(variant), keep_journal)
  local _ <close> = run and run.world or nil
  if run and not run.interrupted and not trials:shows_bug(run) then
    return { run = run, condition = condition }
  end
end

-- Runs the best scenario once more, to see its messages. Without time for that, the story has none.
-- Also returns where two runs of it part, if it does not repeat.
local function story_of(trials)
  local passing = not trials.run.opts.engine.server and passing_run(trials) or nil
  local run = machine.wait(0) and runner.run(trials.run.opts, keep_journal)
  local _ <close> = run and run.world or nil
  if run and not run.interrupted then
    if repetition.needs_check(run.opts) and run.fingerprint ~= trials.run.fingerprint then
      return story.tell(trials.run, false), repetition.compare(trials.run, run)
    end
    return story.tell(run, true, passing)
  end
  return story.tell(trials.run, false)
end

-- Runs what it begins with. A defect fails a command only with --strict, so it adds that option.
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

-- Makes the command pass once the bug is fixed. With a drawn load that takes --operations, since
-- a short one may well have a kind of operation that never succeeds.
local function limit_load(trials)
  local opts, count = trials.run.opts, #scenario.load_of(trials.run)
  if not (opts.load or opts.operations) and count > 0 and not trials:needs_success() then
    trials:try(scenario.with_options(trials.best, { operations = count }))
  end
end

local function shrink_and_compare(trials, limits)
  local first, original = trials.best, trials.run
  local found = shrink(trials, limits)
  limit_load(trials)
  found.rival = rivals.find(trials, first, original)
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
    return begin(trials, opts) and shrink_and_compare(trials, limits)
  end)
  if opts.engine.is_script and limits.deadline then -- its story takes two short runs
    machine.deadline(math.max(limits.deadline, machine.now() + TELLING))
  end
  local events, parting
  if trials.run then
    events, parting = story_of(trials)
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
  local verdict = verdicts.plain(verdicts.of(run))
  local notices = verdicts.limits(verdict)
  return {
    command = run.command, verdict = verdicts.line(verdict), [verdicts.KEY] = verdict,
    nodes = #run.opts.nodes,
    faults = #run.faults, ["two-bugs"] = found.rival,
    ["our-limits"] = notices[1] and notices or nil,
    operations = #scenario.load_of(run), runs = trials.runs, story = json.array(events),
    causes = found.causes, ["cause-seeds"] = found.seeds, ["failing-seeds"] = found.failing,
    maelstrom = #found.beyond == 0,
    needs = found.beyond, parting = parting, unfinished = why and true or nil,
    minimal = found.is_complete and is_listed(trials) or false,
    ["go-on"] = not found.is_complete and printer.command(run.opts, { command = "shrink" }) or nil,
  }, run.opts
end

return shrinker
