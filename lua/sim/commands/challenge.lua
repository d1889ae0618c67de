--- `./sim challenge`: runs a Gossip Glomers challenge, and says whether a program passes it.
-- @module sim.commands.challenge

local aggregate = require "sim.verdict.aggregate"
local challenges = require "sim.options.challenges"
local ci = require "sim.ci"
local clone = require "sim.program.clone"
local entries = require "sim.challenge.entries"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local grade = require "sim.challenge"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local last_run = require "sim.store.last_run"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local marks = require "sim.verdict.marks"
local open_option = require "sim.report.open_option"
local program = require "cli.program"
local results = require "sim.run.results"
local rounds = require "sim.challenge.rounds"
local screen = require "sim.challenge.challenge_screen"
local show = require "sim.challenge.show"
local summary = require "sim.challenge.summary"
local system = require "sim.base.system"
local terminal = require "cli.terminal"
local verdicts = require "sim.show.verdict"

local PASSED = "store/challenges.json" -- by challenge: the last program, and whether it passed
local FORMAT = 1 -- of that file, and of --json

local names = lists.map(challenges.all, function(task) return task.name end)

local challenge = {
  summary = "see whether a program passes a Gossip Glomers challenge",
  usage = { "[NAME [PROGRAM] [OPTIONS] [-- ARGUMENTS]]", "PROGRAM [OPTIONS] [-- ARGUMENTS]" },
  about = {
    "Runs a challenge with the options of its page at https://fly.io/dist-sys, and compares your "
      .. "results with its limits, with Hearsay's solution and with the best public solution. "
      .. "NAME is a challenge such as 3d, or 3 for "
      .. "3a to 3e, or a workload such as lin-kv, or all for every challenge that the program "
      .. "handles. PROGRAM may be a repository. Each challenge then uses the program from the "
      .. "repository's maelstrom test command, or else the program named after the challenge. NAME "
      .. "is all by default, and PROGRAM the current folder.",
    "Each challenge runs with at least three random seeds, or with one if it is slow. More seeds "
      .. "follow until the time limit of --for is reached. "
      .. "Every seed must pass, so a clear failure ends the challenge, unless you give --seeds. "
      .. "Ctrl-C prints the results so far. A pass is "
      .. "marked with ! if many operations failed, if the nodes end with different data, or if a "
      .. "run leaves another doubt. A proven bug fails it, even if Maelstrom overlooks that bug.",
    "Without a name it lists the challenges, each with your last program.",
  },
  examples = {
    { "do I pass 3d?", "challenge 3d mine.lua" },
    { "all broadcast challenges, in Python", "challenge 3 mine.py" },
    { "a whole repository", "challenge ." },
    { "the program for 3c in the current folder", "challenge 3c" },
  },
  operand = { name = "NAME", values = { "all", table.unpack(names) } },
  options = {
    { name = "bin", takes = "PROGRAM", parse = kinds.command_words,
      help = "The program, or a command in quotes" },
    { name = "challenge", takes = "NAME", values = names, parse = kinds.any_text,
      help = "Another way to give NAME, as in the other commands" },
    { name = "seed", takes = "N", parse = kinds.integer(0, 1 << 53), default = 1,
      help = "The first seed" },
    { name = "seeds", takes = "N", parse = kinds.integer(1, 10000),
      shown = "up to 10, fewer for large runs, 1 in real time", help = "Number of seeds" },
    { name = "for", takes = "S", parse = kinds.seconds, key = "duration",
      shown = "60, or no limit with --seeds",
      help = "Stop after this many seconds, but always finish the minimum number of seeds" },
    { name = "threads", takes = "N", parse = kinds.integer(1, 1024), shown = "one per processor",
      help = "Threads that run the tests" },
    { name = "build", help = "First build the project in the folder, for example with make" },
    { name = "real-time", help = "Run the program as processes in real time" },
    { name = "virtual-time", help = "Run it in virtual time, and never fall back to real time" },
    { name = "no-sandbox", help = "Run a Lua script as a process, so that it can load C modules" },
    { name = "native", help = "Build source code for this machine, and run it in virtual time" },
    { name = "wasm", help = "Build source code for WebAssembly" },
    ci.junit, ci.markdown, open_option.option,
    { name = "verbose", help = "Print all findings" },
    { name = "json", help = "Print the results as JSON and nothing else" },
  },
  status = "0 passed, 1 not passed, 2 interrupted or cannot judge, 254 bad options, "
    .. "255 could not run",
}

-- One word is enough: a challenge means the current folder, and a program means all challenges.
function challenge.presets(opts)
  local word, name = opts.operand, opts.challenge
  local is_program = word and not opts.given.bin and not entries.is_name(word)
    and (word:find("[./]") or system.exists(word))
  if is_program then
    opts.operand = name or "all"
    return { bin = kinds.quote(word) }
  end
  failure.need(not (word and name) or word == name,
    ("%s and --challenge %s name different challenges; give only one"):format(word, name))
  opts.operand = word or name
  return opts.operand and { bin = "." } or {}
end

function challenge.why_unused(opts, name)
  if not opts.operand and name ~= "build" then -- --build has a note of its own
    return "without a name, challenge only lists the challenges"
  end
end

local function read_passed()
  local passed = json.decode(system.read(PASSED) or "{}")
  return type(passed) == "table" and not json.is_array(passed) and passed or {}
end

-- Records whether a program passed. That is a convenience, so a read-only folder is no failure.
local function note_passed(result)
  local passed = read_passed()
  passed.format = FORMAT
  passed[result.task.name] = { program = format.clean(result.bin), passed = result.is_passed,
    doubts = result.doubts[1] and true or nil, ["cannot-judge"] = result.cannot_judge }
  system.run("mkdir -p store")
  system.write(PASSED, json.encode(passed, true) .. "\n")
end

local function list()
  local passed = read_passed()
  for _, task in ipairs(challenges.all) do
    local last = passed[task.name]
    local line = (task.name:find("^%d") and " %-3s %s" or " %-15s %s"):format(task.name, task.title)
    if type(last) == "table" and type(last.program) == "string" then
      line = format.pad(line, 43) .. (last["cannot-judge"] and "cannot judge "
        or not last.passed and "not passed by "
        or last.doubts and "passed, with warnings, by " or "passed by ") .. last.program
    end
    io.stdout:write(task == challenges.others[1] and "\nMaelstrom's other workloads:\n" or "", line,
      "\n")
  end
  io.stdout:write((([[

To run a challenge:              SIM challenge 3d mine.lua
To find its program here:        SIM challenge 3d
To run all programs in a folder: SIM challenge .
]]):gsub("SIM", function() return program.sim end)))
  return 0
end

local function skipped_case(entry)
  return { name = entry.task.name .. " " .. entry.task.title, program = entry.bin,
    seeds = "", verdict = verdicts.new("UNKNOWN", "not run", "interrupted") }
end

-- Returns the names of the challenges without a program, in their usual order. `not_found` are
-- those whose guessed program was no node, and another program may have been graded for them.
local function without_program(missing, not_found, graded)
  return lists.map(challenges.all, function(task)
    local is_graded = lists.find(graded, function(result) return result.task == task end)
    local is_lacking = lists.contains(missing, task.name)
      or lists.find(not_found, function(state) return state.entry.task == task end)
    return is_lacking and not is_graded and task.name or nil
  end)
end

-- Returns a sentence for each guessed file that was no node.
---@param not_found sim.GradeState[]
---@return string[]
local function wrong_guesses(not_found)
  local sentences = {}
  for _, state in ipairs(not_found) do
    local sentence = ("%s is no node, since %s"):format(format.clean(state.entry.bin),
      state.attempts[1].why_no_node)
    if not lists.contains(sentences, sentence) then
      table.insert(sentences, sentence)
    end
  end
  return sentences
end

-- Prints and records the results. Returns the exit status.
local function conclude(opts, shown, missing)
  local is_interrupted = not machine.wait(0)
  local graded, not_run, not_found = shown.finish()
  local has_results, no_nodes = graded[1] or not_run[1], wrong_guesses(not_found)
  if opts.json or not has_results then -- otherwise the summary has these sentences
    for _, sentence in ipairs(no_nodes) do
      shown.note(sentence)
    end
  end
  failure.need(has_results, not_found[1] and ("found no program for %s; give the program after "
    .. "the name of the challenge"):format(not_found[1].entry.task.name), failure.BAD_OPTIONS)
  missing = missing and without_program(missing, not_found, graded)
  last_run.remember_grade(grade.most_urgent(graded))
  for _, result in ipairs(graded) do
    note_passed(result)
  end
  local failed = lists.filter(graded, function(result) return not result.is_passed end)
  if opts.json then
    clone.print_note()
    io.stdout:write(results.encode({ format = FORMAT, passed = not failed[1] and not not_run[1],
      challenges = lists.map(graded, show.data), missing = json.array(missing or {}),
      interrupted = is_interrupted or nil }), "\n")
  else
    io.stdout:write(summary({ graded = graded, missing = missing, light = shown.light_doubts(),
      no_nodes = no_nodes, not_run = is_interrupted and not_run or nil }, terminal.style(opts)))
  end
  ci.write(opts, { name = "hearsay challenge",
    cases = lists.append(lists.map(graded, show.case), lists.map(not_run, skipped_case)) })
  local parts = lists.map(graded, function(result) return result.verdict.valid end)
  if is_interrupted then
    table.insert(parts, "unknown")
  end
  return marks.status(aggregate.all(parts))
end

-- Refuses the argument topology= for a program that ignores it, since the challenge would pass on
-- another graph. A program that cannot start is left to the challenge, which reports that.
---@param opts sim.CommandLine
---@param chosen sim.Entry[]
---@return string[] warnings
local function check_topology(opts, chosen)
  local words = lists.append(lists.append({}, opts.bin), opts.args)
  local entry = lists.find(words, function(word) return word:find("^topology=") end)
    and lists.find(chosen, function(one) return one.task.options:find("^%-w broadcast") end)
  local run = entry and failure.catch(grade.describe, entry, entry.task.options)
  if not (entry and run) then
    return {}
  end
  local topology_argument = require "sim.run.topology_argument"
  return { topology_argument.check_program(run, { skipped = topology_argument.unchecked(opts),
    advice = ("A challenge suggests its own graph. To suggest another, use test with --challenge "
      .. "%s\nand --topology."):format(entry.task.name) }) }
end

function challenge.main(opts)
  if not opts.operand then
    return list()
  end
  local chosen, missing, notes = entries.of(opts)
  notes = lists.append(notes or {}, check_topology(opts, chosen))
  local sheets = lists.map(chosen, function(entry) return { entry = entry, attempts = {} } end)
  -- Among the programs of a repository, one that does not compile is only a result.
  local shown = screen.new(sheets, opts, missing ~= nil, missing and #chosen > 1)
  for _, note in ipairs(notes) do
    shown.note(note)
  end
  local status
  local function on_stall()
    status = conclude(opts, shown, missing)
    io.stdout:flush()
  end
  rounds.run(sheets, { seed = opts.seed, seeds = opts.seeds, duration = opts.duration,
    threads = opts.threads, json = opts.json, on_stall = on_stall }, shown)
  status = status or conclude(opts, shown, missing)
  open_option.after(opts)
  return status
end

return challenge
