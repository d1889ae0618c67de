-- Decides which programs run on which challenges.
--
-- In a repository, its `maelstrom test` lines decide (test_lines.lua). Without them, we guess from
-- the names of the programs (sim.program.find), and short trial runs settle an ambiguous name. A
-- guessed file counts as not found if it ends with status 0 before it answers `init`, or if it is a
-- Lua script without handlers, since it may be a helper module. A binary that we find is replaced
-- by its source where we can build that, but a binary that the user names runs as it is.

local build = require "sim.program.build"
local build_flags = require "sim.challenge.build_flags"
local challenges = require "sim.options.challenges"
local environments = require "sim.program.environments"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local grade = require "sim.challenge"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local origins = require "sim.program.find.origins"
local ours = require "cli.program"
local program = require "sim.program"
local reasons = require "sim.show.account.reasons"
local search = require "sim.program.find.search"
local test_lines = require "sim.challenge.test_lines"

local BAD_OPTIONS = failure.BAD_OPTIONS
local NAMED = 3 -- the maximum number of guessed programs that a note names
local LEFT_OUT = 10 -- the maximum number of skipped programs that a note names
-- These options of `challenge` are passed on to each of its runs.
local FLAGS = { "real-time", "virtual-time", "native", "wasm", "no-sandbox" }

local entries = {}

local function workload_of(task)
  return task.options:match("^%-w (%S+)")
end

-- The challenges that a name such as 3d, 3, kafka or all stands for.
local function matching(name)
  return lists.filter(challenges.all, function(task)
    return name == "all" or task.name == name or task.name:match("^%d+") == name
      or workload_of(task) == name
  end)
end

--- Whether a word selects at least one challenge, as 3d, 3, kafka and all do.
---@param word string
---@return boolean
function entries.is_name(word)
  return matching(word)[1] ~= nil
end

local function named(name)
  local chosen = matching(name)
  failure.need(chosen[1],
    ("there is no challenge %q; %s challenge lists them"):format(name, ours.sim), BAD_OPTIONS)
  return chosen
end

local function flags_of(opts)
  return lists.map(FLAGS, function(name) return opts.given[name] and "--" .. name or nil end)
end

-- Returns an entry, which pairs a challenge with the program that the user named. If the user named
-- a repository, `path` is the program in it to run.
local function entry_of(opts, task, path)
  local words = { path, table.unpack(opts.bin, 2) }
  local python = path and environments.python_for(path,
    (program.locate(opts.bin[1], opts.bin[2] ~= nil):gsub("/+$", "")))
  if python then
    table.insert(words, 1, python)
  end
  return { task = task, args = opts.args, flags = flags_of(opts),
    bin = path and table.concat(lists.map(words, kinds.quote), " ") or opts.given.bin }
end

-- Runs a program briefly on one node with each workload in `names`, to learn which workloads it
-- handles. Returns the outcomes by workload.
local function probe(opts, path, names)
  local entry = entry_of(opts, nil, path)
  local function try()
    local runs = lists.map(names, function(name)
      return (grade.describe(entry,
        ("-w %s --node-count 1 --concurrency 2 --rate 20 --time-limit 1"):format(name)))
    end)
    -- Runs in real time mostly wait, so all of them can run at once.
    return grade.run(runs, { threads = not runs[1].engine.is_virtual and #runs or nil }), runs[1]
  end
  local attempts, first = try()
  local limited = lists.filter(attempts, function(attempt) return attempt.limit end)[1]
  if limited and grade.may_fall_back(entry, first) then
    grade.fall_back(entry, limited) -- no note here: each challenge reports its own fallback
    attempts = try()
  end
  local by_name = {}
  for i, name in ipairs(names) do
    by_name[name] = attempts[i]
  end
  return by_name
end

local function has_worked(attempt)
  return attempt.ok > 0 and attempt.is_judged
end

-- Returns the workload with which the program got furthest. A program exits at the same source line
-- for all requests that it does not know. So an exit at a rarer line means that it reached a
-- handler, and that workload wins. Otherwise the most successful operations win.
local function furthest(names, attempts)
  local function progress(name)
    local attempt = attempts[name]
    local alike = lists.filter(names, function(other)
      return attempts[other].exit_place == attempt.exit_place
    end)
    return attempt.exit_place and 2 * #alike < #names and 1 / #alike or 0, attempt.ok
  end
  local best = names[1]
  for _, name in ipairs(names) do
    local rarity, ok = progress(name)
    local best_rarity, best_ok = progress(best)
    if rarity > best_rarity or rarity == best_rarity and ok > best_ok then
      best = name
    end
  end
  return best
end

-- Returns advice if we build the program at `path`, and its project builds it with other flags.
---@param flagged sim.FlaggedBuild?
---@param path string
---@param name string? the challenge, if it is known
---@return sim.Advice?
local function build_advice(flagged, path, name)
  return flagged and build.is_source(path) and { text = flagged.text,
    command = ("%s challenge %s"):format(ours.sim,
      escape.command(lists.append({ name }, { flagged.output }))) } or nil
end

-- Returns the challenges that a program handles, found by short trial runs. Maelstrom's other
-- workloads are returned only if it handles none of fly.io's challenges. Otherwise a program for
-- challenge 4 would also be graded on pn-counter, which has the same messages.
local function handled_by(opts, path, advice)
  local names = {}
  for _, task in ipairs(challenges.all) do
    if not lists.contains(names, workload_of(task)) then
      table.insert(names, workload_of(task))
    end
  end
  local attempts = probe(opts, path, names)
  local function is_handled(task)
    return has_worked(attempts[workload_of(task)])
  end
  local handled = lists.filter(challenges.tasks, is_handled)
  handled = handled[1] and handled or lists.filter(challenges.others, is_handled)
  if not handled[1] then
    local name = furthest(names, attempts)
    local attempt = attempts[name]
    failure.raise(("%s does not work with any challenge yet. It got furthest with %s:\n  %s\n"
      .. "See that run:\n  %s%s"):format(path or opts.given.bin, name, table.concat(
      lists.append({ attempt.account.headline }, reasons.notes(attempt.account)), "\n  "),
      attempt.command, advice and ("\n%s\n  %s"):format(advice.text, advice.command) or ""),
      BAD_OPTIONS)
  end
  return handled
end

local function command_for(opts)
  return function(candidate)
    local name = candidate.challenge or opts.operand
    if candidate.workload and not candidate.challenge then
      local tasks = named(opts.operand)
      local is_asked = #tasks == 1 and workload_of(tasks[1]) == candidate.workload
      name = is_asked and name or named(candidate.workload)[1].name:gsub("^(%d)%l$", "%1")
    end
    return ("%s challenge %s"):format(ours.sim,
      escape.command(lists.append({ name, candidate.path }, flags_of(opts))))
  end
end

-- Chooses the workload of a program whose name is ambiguous, by running it briefly with each
-- possible workload. If none works, the program keeps the likeliest workload, so that grading it on
-- that workload shows the user the error.
local function probe_readings(opts, candidate)
  local names = lists.map(candidate.readings, function(reading) return reading.workload end)
  local attempts, why, status = failure.catch(probe, opts, candidate.path, names)
  failure.need(status ~= failure.INTERRUPTED, why, status)
  local working = lists.filter(candidate.readings, function(reading)
    return attempts and has_worked(attempts[reading.workload])
  end)
  -- Prefer a valid run, since some programs also reply to requests that they do not understand.
  local handled = lists.find(working, function(reading)
    return attempts and attempts[reading.workload].account.mark == "VALID"
  end) or working[1]
  if handled then
    candidate.workload, candidate.challenge = handled.workload, handled.challenge
  end
end

-- Whether a program needs trial runs to find its workload. It does if its name could mean several
-- workloads, and one of them would make it the best choice for a challenge in `tasks`.
local function is_ambiguous(candidate, candidates, tasks)
  for _, reading in ipairs(candidate.readings[2] and candidate.readings or {}) do
    local supposed = setmetatable({ workload = reading.workload, challenge = reading.challenge
      or false }, { __index = candidate })
    local all = lists.map(candidates, function(of) return of == candidate and supposed or of end)
    for _, task in ipairs(tasks) do
      if lists.contains(search.best(all, workload_of(task), task.name), supposed) then
        return true
      end
    end
  end
  return false
end

-- Returns notes that explain how each program of a repository was matched to its challenges.
local function notes_of(chosen, stated)
  local notes, by_name = {}, {}
  for _, candidate in ipairs(chosen) do
    local of = stated[candidate]
    if of and of.is_guess then
      table.insert(notes, ("guessing that %s is for %s: the maelstrom test command in %s names "
        .. "none of the programs here"):format(candidate.path, format.join(of.challenges, " and "),
        of.file))
    elseif of then
      table.insert(notes, ("%s is for %s, according to the maelstrom test command in %s%s"):format(
        candidate.path, format.join(of.challenges, " and "), of.file,
        next(of.topologies) and ", but runs without its --topology" or ""))
    else
      table.insert(by_name, candidate.path)
    end
  end
  if by_name[1] then
    table.insert(notes, ("found no maelstrom test command for %s, so %s"):format(
      format.list(by_name, NAMED, tostring),
      by_name[2] and "guessing the challenges from their names"
        or "guessing the challenge from its name"))
  end
  return lists.map(notes, format.clean)
end

-- Returns advice on how to run the program with a --topology. The repository's own `maelstrom test`
-- command has that option, but the challenge's official command does not.
local function topology_advice(entry, topology)
  local words = { "--bin", entry.bin, "--challenge", entry.task.name, "--topology", topology }
  lists.append(words, entry.flags)
  lists.append(words, entry.args[1] and { "--", table.unpack(entry.args) } or {})
  return { command = ("%s test %s"):format(ours.sim, escape.command(words)),
    text = ("Its maelstrom test command has --topology %s, but the official command for %s does "
      .. "not. To run with it:"):format(topology, entry.task.name) }
end

-- Returns advice that lists the repository's other programs for a challenge's workload, in case we
-- guessed the wrong program. Returns nil if there are none.
local function candidates_advice(opts, task, chosen, all)
  local others = search.surest(lists.filter(all, function(candidate)
    return candidate.workload == workload_of(task) and not lists.find(chosen, function(one)
      return origins.runnable(one) == origins.runnable(candidate)
    end)
  end))
  return others[1] and {
    text = ("This program was a guess. Other candidates: %s. To try one:"):format(
      format.list(others, LEFT_OUT, function(other) return other.path end)),
    command = command_for(opts)({ challenge = task.name, path = others[1].path }) }
end

-- Pairs challenges with the programs of a repository. It follows the `maelstrom test` commands in
-- the repository's files, and otherwise guesses from the names of the programs.
local function of_repository(opts, tasks, folder, flagged)
  local all, found, missing, chosen = search.programs(folder), {}, {}, {}
  local stated = test_lines.read(folder, all)
  local others = lists.filter(all, function(candidate) return not stated[candidate] end)
  for _, candidate in ipairs(others) do
    if is_ambiguous(candidate, others, tasks) then
      probe_readings(opts, candidate)
    end
  end
  for _, task in ipairs(tasks) do
    local in_lines = lists.filter(all, function(candidate)
      return stated[candidate] and lists.contains(stated[candidate].challenges, task.name)
    end)
    local sure = lists.filter(in_lines, function(one) return not stated[one].is_guess end)
    local best = search.surest(sure[1] and sure or in_lines)
    best = best[1] and best or search.best(others, workload_of(task), task.name)
    for _, candidate in ipairs(best) do
      local entry = entry_of(opts, task, origins.runnable(candidate))
      local topology = stated[candidate] and stated[candidate].topologies[task.name]
      entry.is_guess = not sure[1]
      entry.has_one_node = lists.contains(challenges.others, task) and stated[candidate]
        and stated[candidate].is_alone[task.name] or nil
      entry.advice = { topology and topology_advice(entry, topology) }
      if not sure[1] and candidate.challenge ~= task.name then
        lists.append(entry.advice, { candidates_advice(opts, task, best, all) })
      end
      lists.append(entry.advice, { build_advice(flagged, origins.runnable(candidate), task.name) })
      table.insert(found, entry)
      if not lists.contains(chosen, candidate) then
        table.insert(chosen, candidate)
      end
    end
    missing[#missing + 1] = not best[1] and task.name:find("^%d") and task.name or nil
  end
  local notes = notes_of(chosen, stated)
  local unplaced = lists.map(others, function(candidate)
    return not (candidate.workload or lists.contains(chosen, candidate)) and candidate.path or nil
  end)
  if missing[1] and unplaced[1] then
    table.insert(notes, format.clean("skipped, since neither a name nor a maelstrom test command "
      .. "shows their challenge: " .. format.list(unplaced, LEFT_OUT, tostring)))
  end
  return found, missing, notes
end

-- A Python script that the user names runs exactly as given. This returns a note if the project has
-- a virtual environment that the script therefore does not use.
local function environment_notes(path)
  local python = not os.getenv("VIRTUAL_ENV")
    and environments.python_for(path:find("^%.?/") and path or "./" .. path, ".")
  return python and { format.clean(("%s runs without the project's Python environment; to use "
    .. "that environment, give the program as %s"):format(path,
    escape.command({ escape.command({ python, path }) }))) } or nil
end

--- Returns the programs and challenges that `challenge NAME PROGRAM` runs. Raises a failure if the
--- arguments are ambiguous.
---@param opts table the parsed command line of `challenge`
---@return sim.Entry[] entries
---@return string[]? missing # the challenges without a program; nil unless PROGRAM is a repository
---@return string[]? notes # sentences for the user about how the programs were chosen and are run
function entries.of(opts)
  local tasks, path = named(opts.operand), nil
  local folder = program.locate(opts.bin[1], opts.bin[2] ~= nil)
  local flagged = program.is_folder(folder) and build_flags.find(folder) or nil
  if program.is_repository(folder) then
    local found, missing, notes = of_repository(opts, tasks, folder, flagged)
    if #found == 1 or found[1] and #tasks > 1 then
      return found, missing, notes
    end
    path = program.choose(folder, { workload = opts.operand ~= "all" and workload_of(tasks[1])
      or nil, challenge = #tasks == 1 and tasks[1].name or nil }, command_for(opts))
  end
  if opts.operand == "all" then
    tasks = handled_by(opts, path, build_advice(flagged, path or folder))
  end
  local chosen = lists.map(tasks, function(task)
    local entry = entry_of(opts, task, path)
    entry.advice = { build_advice(flagged, path or folder, task.name) }
    return entry
  end)
  return chosen, path and {}, environment_notes(folder)
end

return entries
