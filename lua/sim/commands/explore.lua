--- `./sim explore`: runs a test with thousands of seeds, on all processors, each with a random mix
-- of faults and options, and stops at the first that fails.
-- @module sim.commands.explore

local batch = require "sim.run.batch"
local format = require "sim.show.format"
local json = require "hearsay.json"
local kinds = require "sim.cli.kinds"
local mix = require "sim.run.mix"
local options = require "sim.cli.options"
local progress = require "sim.cli.progress"
local results = require "sim.run.results"
local source = require "sim.wasm.source"
local machine = require "hearsay.machine"

local INVALID, UNKNOWN = 1, 2

local explore = {
  summary = "run a script with thousands of seeds and random faults",
  usage = { "SCRIPT [OPTIONS] [-- ARGUMENTS]", "--merge FILE .." },
  about = {
    "Runs a test with many seeds, on all processors. Stops at the first invalid run and prints the "
      .. "command that repeats it. Each seed draws faults, nodes, latency, topology and load, "
      .. "except for those that you give. Nodes are killed only when --nemesis names kill, since "
      .. "that takes their memory.",
  },
  examples = {
    { "a thousand seeds", "explore challenges/broadcast_3d.lua" },
    { "more of them, with five nodes each", "explore challenges/broadcast_3c.lua --seeds 10000 "
      .. "--node-count 5" },
    { "list all that fails", "explore challenges/broadcast_3b.lua --seeds 100 --collect" },
    { "the second thousand, on another machine",
      "explore challenges/broadcast_3d.lua --seed 1001 --json" },
  },
  takes_run = true, in_virtual_time = true,
  options = {
    { name = "seeds", takes = "N", parse = kinds.integer(1, 1000000000), default = 1000,
      help = "Number of seeds, from --seed up" },
    { name = "threads", takes = "N", parse = kinds.integer(1, 1024), shown = "one a processor",
      help = "Threads that run the tests" },
    { name = "collect", help = "Continue after a failure, and list them all" },
    { name = "json", help = "Print the results as JSON and nothing else" },
    { name = "merge", help = "Add up results of several machines, files that --json wrote" },
  },
  status = "0 all valid, 1 one was invalid, 2 interrupted before, 254 bad options, "
    .. "255 could not run",
}

local COUNTS = { [true] = "valid-count", [false] = "invalid-count", unknown = "unknown-count" }

-- The totals that are sums. The fingerprint is the sum of those of all runs, so it is the same on
-- any number of threads and machines.
local SUMS = { "seeds", "valid-count", "invalid-count", "unknown-count", "operations", "messages",
  "fingerprint" }

-- Adds the figures of a seed, or the totals of another machine.
local function add(totals, more)
  for _, name in ipairs(SUMS) do
    totals[name] = totals[name] + (more[name] or 0)
  end
  table.move(more.failures, 1, #more.failures, #totals.failures + 1, totals.failures)
end

-- Runs a failing seed without faults, and with each of its faults alone. Returns a sentence about
-- the first of these runs that fails, and its command; or nil.
local function find_cause(opts, seed)
  local drawn, names, lines = mix.draw(seed, opts.given), { false }, {}
  for name in (drawn.nemesis or opts.given.nemesis or ""):gmatch("[^,]+") do
    names[#names + 1] = name
  end
  for i, name in ipairs(names) do
    drawn.nemesis = name
    lines[i] = options.words(opts, drawn)
  end
  for i, outcome in ipairs(batch.run(lines) or {}) do
    if outcome.valid == false then
      return names[i] and names[i] .. " alone breaks it" or "It fails without faults, too",
        outcome.command
    end
  end
end

local function print_failure(failure, opts)
  if not opts.json then
    io.stdout:write(("seed %d: %s\n  %s\n"):format(failure.seed, failure.verdict, failure.command))
  end
end

local function print_totals(totals, opts)
  io.stdout:write(("%s: %d valid, %d invalid, %d unknown; %d operations, %d messages; "
    .. "fingerprint %s\n"):format(format.count(totals.seeds, "seed"), totals["valid-count"],
    totals["invalid-count"], totals["unknown-count"], totals.operations, totals.messages,
    totals.fingerprint))
  local failure = totals.failures[1]
  if failure then
    local cause, command
    if not opts.merge then
      cause, command = find_cause(opts, failure.seed)
    end
    command = (command or failure.command):gsub(" test", " shrink", 1)
    io.stdout:write(cause and cause .. ". " or "", "To find the smallest run that still fails:\n  ",
      command, "\n")
  elseif totals.interrupted then
    io.stdout:write("Interrupted.\n")
  end
end

-- Adds up the results of several machines. Returns true, or nil and which file is wrong.
local function merge(totals, opts)
  local list, why = batch.read_parts(opts.args, "explore", function(part)
    return part["valid-count"]
  end)
  for _, part in ipairs(list or {}) do
    part.fingerprint = tonumber(part.fingerprint, 16)
    add(totals, part)
    totals.interrupted = totals.interrupted or part.interrupted
  end
  table.sort(totals.failures, function(a, b) return a.seed < b.seed end)
  for _, failure in ipairs(totals.failures) do
    print_failure(failure, opts)
  end
  return list and true, why
end

-- Runs all seeds. Returns true, or nil and why one of them could not run.
local function run(totals, opts)
  local problem, shown = nil, progress.new("seeds", opts.seeds)
  shown:step(0)
  machine.sweep({
    module = "sim.run.worker",
    argument = json.encode({ given = opts.given, args = json.array(opts.args),
      built = source.built }),
    first = opts.seed, count = opts.seeds, threads = opts.threads or machine.processors(),
  }, function(seed, text)
    local outcome = json.decode(text)
    problem = outcome.problem
    if problem then
      return true
    end
    local failure = outcome.valid == false
      and { seed = seed, verdict = outcome.verdict, command = outcome.command }
    add(totals, { seeds = 1, [COUNTS[outcome.valid]] = 1, operations = outcome.operations,
      messages = outcome.messages, fingerprint = tonumber(outcome.fingerprint, 16),
      failures = { failure or nil } })
    shown:step(totals.seeds, ("%d invalid, %d unknown"):format(totals["invalid-count"],
      totals["unknown-count"]))
    if failure then
      shown:clear()
      print_failure(failure, opts)
      return not opts.collect
    end
  end)
  shown:clear()
  totals.interrupted = not totals.failures[1] and totals.seeds < opts.seeds or nil
  return not problem, problem
end

function explore.main(opts)
  local totals = { seed = not opts.merge and opts.seed or nil, failures = json.array({}) }
  for _, name in ipairs(SUMS) do
    totals[name] = 0
  end
  local ok, why = (opts.merge and merge or run)(totals, opts)
  if not ok then
    return nil, why
  end
  totals.fingerprint = ("%016x"):format(totals.fingerprint)
  if opts.json then
    io.stdout:write(results.encode(totals), "\n")
  else
    print_totals(totals, opts)
  end
  return totals.failures[1] and INVALID or totals.interrupted and UNKNOWN or 0
end

return explore
