--- `./sim explore`: searches many seeds for a run that fails, shrinks it and tells its story. The
-- parts are in lua/sim/explore, lua/sim/calibration and lua/sim/shrink.
-- @module sim.commands.explore

local after_search = require "sim.challenge.after_search"
local calibration = require "sim.calibration"
local challenges = require "sim.options.challenges"
local ci = require "sim.ci"
local ci_search = require "sim.ci.search"
local clock = require "sim.calibration.clock"
local clone = require "sim.program.clone"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local faults = require "sim.nemesis.faults"
local kinds = require "sim.base.kinds"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local marks = require "sim.verdict.marks"
local open_option = require "sim.report.open_option"
local pages = require "sim.show.page"
local parts = require "sim.store.parts"
local plans = require "sim.explore.plan"
local progress = require "sim.base.progress"
local promises = require "sim.explore.promises"
local results = require "sim.run.results"
local schedule = require "sim.explore.schedule"
local screen = require "sim.explore.search_screen"
local shrinker = require "sim.shrink"
local shrunk = require "sim.show.shrunk"
local smallest = require "sim.explore.smallest"
local sweep = require "sim.batch.sweep"
local totals_of = require "sim.explore.totals"
local traits_of = require "sim.calibration.traits"
local verdicts = require "sim.show.verdict"

local SEEDS, ENDLESS = 1000, 10000000 -- by default, and with only --for
local FIRST_GRACE = 60 -- seconds by which the first seed of a program may exceed the time
local THOROUGH = totals_of.THOROUGH
local SEARCHING = 0.7 -- of --for; the rest is for the runs with the options of --challenge
local REAL_THREADS = 4 -- at least; a run in real time mostly waits

-- Seconds, by the cost of a run: of a search without --seeds and --for; that a seed gets at least,
-- unless the whole search is short; and that shrinking gets at least, unless --for says otherwise.
local USUAL = { search = 60, seed = 10, shrinking = 20 }
local SECONDS = { cheap = USUAL, moderate = USUAL,
  costly = { search = 180, seed = 60, shrinking = 120 } }

local explore = {
  summary = "search many seeds for a bug, and explain it",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]", "--merge FILE .." },
  about = {
    "Runs a test with many seeds, on all processors. The first seeds try each common fault on each "
      .. "kind of node. Later seeds vary the nodes, load, network and faults, unless your options "
      .. "fix them. A run fails when clients see a wrong result, or when a node breaks an "
      .. "invariant, raises an error, or stays stuck after the faults.",
    "The first failure is shrunk to the few events that matter, and printed with the command that "
      .. "repeats it.",
    "Nodes are killed only if they use a disk, since a kill clears their memory. Messages to and "
      .. "from Maelstrom's services are not lost. --also kill,loss adds both.",
  },
  examples = {
    { "try 1,000 seeds, for at most a minute", "explore challenges/broadcast_3d.lua" },
    { "only what a challenge asks for", "explore challenges/broadcast_3b.lua --challenge 3b" },
    { "search for ten seconds, with five nodes in every run",
      "explore challenges/broadcast_3c.lua --for 10 --node-count 5" },
    { "rehearse the deployment of another window",
      "explore challenges/broadcast_3e.lua window=0.5 --from window=1 --seeds 100" },
    { "list all failures", "explore challenges/broadcast_3b.lua --seeds 100 --collect" },
    { "the second thousand, on another machine",
      "explore challenges/broadcast_3d.lua --seed 1001 --seeds 1000 --json" },
  },
  takes_run = true, prefers_virtual_time = true, adds_faults = true,
  options = {
    { name = "seeds", takes = "N", parse = kinds.integer(1, 1000000000),
      shown = "1000, for a minute at most", is_neutral = true,
      help = "Number of seeds, from --seed up. The result is the same on every machine" },
    { name = "for", takes = "S", parse = kinds.seconds, key = "duration", is_neutral = true,
      help = "Search for this many seconds of real time, shrinking included" },
    { name = "challenge", takes = "NAME",
      values = lists.map(challenges.all, function(task) return task.name end),
      help = "Use only the workload, nodes, network and faults of a challenge, such as 3b" },
    { name = "also", takes = "FAULTS", values = faults.all, many = true, load = faults.load,
      default = {}, shown = "none", adds_up = true,
      help = "Try these faults too, such as kill, loss or your own Lua files" },
    { name = "without", takes = "FAULTS", many = true, load = faults.load, default = {},
      values = lists.append(lists.append({}, faults.all), { "rollback" }), shown = "none",
      adds_up = true, help = "Do not try these faults" },
    { name = "threads", takes = "N", parse = kinds.integer(1, 1024), shown = "one per processor",
      is_neutral = true, help = "Threads that run the tests" },
    { name = "collect", is_neutral = true, help = "Continue after a failure, and list them all" },
    { name = "no-shrink", key = "shrinks", default = true, is_neutral = true,
      help = "Print the first failure without shrinking it" },
    shrunk.option,
    { name = "verbose", is_neutral = true,
      help = "Print all findings, the counts of the search, and its table of faults" },
    { name = "json", is_neutral = true, help = "Print the results as JSON and nothing else" },
    ci.junit, ci.markdown, open_option.option,
    { name = "merge", is_neutral = true, help = "Combine the --json files of several machines" },
  },
  status = "0 no run failed, 1 a run failed, 2 interrupted, no run could be judged, the checker "
    .. "failed or a run hit a simulator limit, 254 bad options, 255 could not run",
}

--- The options that --challenge stands for.
function explore.presets(opts)
  return opts.challenge and challenges.search_presets(opts.challenge, opts.given) or {}
end

-- The options that --merge uses. It has a note of its own about a program, and about --open.
local FOR_MERGE = { "merge", "json", "junit", "markdown", "color", "all-messages", "bin", "open",
  "verbose" }

function explore.why_unused(opts, name)
  if opts.merge and not lists.contains(FOR_MERGE, name) then
    return "--merge only reads files"
  elseif name == "all-messages" and not (opts.shrinks or opts.merge) then
    return "--no-shrink prints no story"
  end
end

local function is_real_time(opts)
  return not opts.merge and not opts.run.engine.is_virtual
end

-- Which seeds to run, and for how long. See sim.batch.sweep.
local function range_of(opts)
  local cost = traits_of.cost_of(opts.run.engine)
  local seconds = opts.duration or not opts.seeds and SECONDS[cost].search or nil
  local count = opts.seeds or opts.duration and ENDLESS or SEEDS
  local real_threads = is_real_time(opts) and math.max(REAL_THREADS, machine.processors()) or nil
  local first = opts.run.seed
  return { first = first, count = math.min(count - 1, math.maxinteger - 1 - first) + 1,
    threads = opts.threads or real_threads, stops = not opts.collect,
    deadline = seconds and machine.now() + seconds,
    first_grace = seconds and cost ~= "cheap" and FIRST_GRACE or nil,
    min_seconds = not opts.seeds and not is_real_time(opts)
      and math.min(SECONDS[cost].seed, math.max(seconds / 3, 1)) or nil }
end

local function shrink(failing, how, opts, range, plan)
  local deadline = range.deadline
  if deadline and not opts.duration then
    deadline = math.max(deadline, machine.now() + SECONDS[plan.traits.cost].shrinking)
  end
  local shown <close> = progress.eager("run")
  local smaller
  local found, why, status = failure.catch(function()
    local result
    result, smaller = shrinker.run(failing, { given = opts.asked, args = opts.args,
      deadline = deadline, faults = plans.allowed(plan, failing), gives_up = how.gives_up }, shown)
    return result
  end)
  failure.need(not why or status == failure.INTERRUPTED, why, status)
  return found, smaller
end

-- A challenge only doubts nodes that differ, so the shrinker must not take that for the failure.
local function shrink_finding(failing, how, opts, range, plan)
  local found, smaller
  if failing.converge and not plan.fixed.converge then
    found, smaller = shrink(description.vary(failing, { converge = false }), how, opts, range, plan)
  end
  if not found then
    found, smaller = shrink(failing, how, opts, range, plan)
  end
  return found, smaller
end

-- Adds the runs with a challenge's own options. Without --for, they take the time that they need.
local function add_challenge(totals, opts, range, plan, shown)
  local own = { count = range.count, threads = range.threads,
    deadline = opts.duration and range.deadline }
  local graded = after_search(challenges.tasks[opts.challenge], opts, own, function()
    shown:step(totals.seeds, "the challenge's own runs")
  end)
  shown:clear()
  totals.interrupted = not machine.wait(0) or nil
  local failed = totals_of.add_grade(totals, graded)
  if not failed then
    return
  end
  local failing = description.vary(graded.opts, { seed = failed.seed })
  if graded.shown == graded.faulty then
    failing = graded.faulty_opts
  end
  local can_repeat = not is_real_time(opts) and failed[verdicts.KEY].kind ~= "over the limits"
  screen.failure(failed, opts, true)
  if opts.shrinks and can_repeat then
    failed.shrunk = shrink_finding(failing, { gives_up = true }, opts, range, plan)
  end
end

local function origin_of(plan, seed)
  local assignment = schedule.assignment(plan, seed)
  return { style = assignment.strategy.name,
    item = assignment.strategy.item and assignment.strategy.item(plan, assignment.index) }
end

local function run(opts)
  local task = challenges.tasks[opts.challenge]
  local range, plan = range_of(opts), plans.new(opts.run, opts, task and challenges.describe(task))
  local shown <close> = progress.eager("seeds", range.count ~= ENDLESS and range.count or nil,
    range.deadline)
  plan.traits = calibration.run(plans.for_calibration(plan, opts.run),
    range.first_grace and (machine.now() + range.deadline) / 2 or range.deadline,
    function() shown:step(0) end)
  local unsupported = plan.traits.unsupported
  if unsupported and not (task or opts.run.leave_out or opts.run.load) then
    shown:clear()
    screen.say(("The nodes answer %s with not_supported, so clients no longer send it.")
      :format(unsupported), opts)
    opts.run = description.vary(opts.run, { ["leave-out"] = unsupported })
    return run(opts)
  end
  local began = machine.now()
  local totals = totals_of.new(plan.traits.sometimes, promises(plan, opts.run))
  totals.clock = clock.describe(plan.traits.clock)
  shown:clear()
  screen.say(totals.clock or "", opts)
  local why_kills = plans.why_kills(plan)
  if why_kills and not opts.json then
    pages.complain("Note: " .. why_kills)
  end
  if plan.traits.slow_start then
    pages.complain("hearsay: " .. plan.traits.slow_start)
  end
  for _, warning in ipairs(plan.traits.warnings or {}) do
    pages.complain("hearsay: " .. warning)
  end
  if plan.traits.unused_topology then
    pages.complain("hearsay: warning: " .. plan.traits.unused_topology)
  end
  local job = { task = "sim.explore.task", runs = { opts.run }, data = plan }
  local first, alone -- the first failure of a cluster, and of one node alone
  local first_command, workload
  local has_warned = {} -- by the kind of mistake
  local searched = setmetatable({ deadline = task and opts.duration
    and range.deadline - (1 - SEARCHING) * opts.duration }, { __index = range })
  local progress_note = sweep.run(job, searched, function(seed, outcome)
    first_command, workload = first_command or outcome.command, workload or outcome.workload
    for _, mistake in ipairs(outcome.mistakes or {}) do
      if not has_warned[mistake.kind] then
        has_warned[mistake.kind] = true
        shown:clear()
        screen.mistake(mistake, seed)
      end
    end
    local failed = totals_of.add(totals, seed, outcome, origin_of(plan, seed))
    if failed and (opts.collect or not (outcome.goes_on and alone)) then
      shown:clear()
      screen.failure(failed, opts, opts.collect or not opts.shrinks or outcome.goes_on)
    end
    if failed and not outcome.goes_on then
      first = first or failed
    elseif failed and not alone then
      alone = failed
      if not opts.collect then
        screen.say("That run had a single node. The search continues with larger clusters.", opts)
      end
    end
  end, function(done)
    shown:step(done, ("%d invalid, %d unknown"):format(totals["invalid-count"],
      totals["unknown-count"]))
  end)
  shown:clear()
  sweep.tell(progress_note, shown)
  totals.doubt = totals.doubt or plan.traits.doubt
  if totals.seeds < range.count and not (first and range.stops or totals["checker-error"]) then
    totals[machine.wait(0) and "out-of-time" or "interrupted"] = true
    if totals["out-of-time"] and totals.seeds > 0 and totals.seeds < THOROUGH then
      totals["seconds-needed"] = math.ceil((machine.now() - began) * THOROUGH / totals.seeds)
    end
  end
  first = first or alone
  for at, failed in ipairs(totals.failures) do
    if failed == first then
      table.insert(totals.failures, 1, table.remove(totals.failures, at))
      break
    end
  end
  if first and opts.shrinks and totals_of.can_shrink(first) then
    first.shrunk = smallest.find(first, job, range, function(failing, how)
      shown:clear()
      return shrink_finding(failing, how, opts, range, plan)
    end, function() shown:step(totals.seeds, "looking for a smaller failure") end)
    shown:clear()
  elseif task and not (first or totals.interrupted or totals["checker-error"]) then
    add_challenge(totals, opts, range, plan, shown)
  end
  totals.seed = opts.run.seed
  parts.label(totals, "explore", opts, opts.run, totals.seeds)
  last_run.remember_search(totals, first_command, opts.run)
  return totals, workload
end

function explore.main(opts)
  local totals, workload = (opts.merge and totals_of.merge or run)(opts)
  for _, failed in ipairs(opts.merge and totals.failures or {}) do
    screen.failure(failed, opts, true)
  end
  local unjudged = totals_of.why_unjudged(totals)
  totals["unknown-reason"] = unjudged and totals["unknown-reason"]
  totals.checklist = totals_of.coverage(totals).cells
  local verdict = totals_of.verdict(totals)
  totals[verdicts.KEY] = verdict
  local caveat = not opts.merge and opts.run.program.caveat or nil
  if opts.json then
    clone.print_note()
    io.stdout:write(results.encode(totals_of.for_file(totals)), "\n")
  else
    screen.totals(totals, verdict, opts, { workload = workload, caveat = caveat })
  end
  ci.write(opts, ci_search.suite(totals, opts.run.given.bin --[[@as string?]], verdict, caveat))
  open_option.after(opts)
  return marks.status(verdict.valid)
end

return explore
