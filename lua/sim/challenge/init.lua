-- Grades a program on a challenge. This module describes the runs and combines their outcomes into
-- a grade, while sim.challenge.rounds schedules the runs.

local aggregate = require "sim.verdict.aggregate"
local batch = require "sim.batch"
local build = require "sim.program.build"
local challenge_runs = require "sim.options.challenge_runs"
local description = require "sim.options.description"
local doubts = require "sim.challenge.doubts"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local marks = require "sim.verdict.marks"
local obstacles = require "sim.program.obstacles"
local options = require "sim.options"
local parser = require "sim.options.parser"
local program = require "sim.program"
local reasons = require "sim.show.account.reasons"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

-- The most seeds that run without --seeds. The actual number depends on the messages, bytes and
-- operations of the first run, and not on its duration. So a command gives the same answer on every
-- machine that is quick enough.
local MOST_SEEDS = 10
-- Without --seeds or --for, a challenge runs as many seeds as a budget of messages allows. Lua
-- scripts and other programs have separate budgets. An operation costs OPERATION messages, and
-- MESSAGE_BYTES cost one more.
local SCRIPT_BUDGET, PROGRAM_BUDGET, OPERATION, MESSAGE_BYTES = 600000, 300000, 4, 128
local FEW_SEEDS = 3 -- large messages alone never leave a program with fewer seeds

-- A challenge with at least this many operations per second first runs at a tenth of its rate.
local HEAVY_RATE = 1000

---@class sim.Advice
---@field text string
---@field command string

---@class sim.Entry a program, paired with a challenge to run it on
---@field task table the challenge, from sim.options.challenges
---@field bin string the program, as --bin takes it
---@field args string[] the program's arguments
---@field flags string[] the options to add to each run, such as --real-time
---@field advice sim.Advice[]? commands to suggest if a program from a repository fails or has
---   warnings
---@field has_one_node boolean? true if the task has no official command, and the repository's own
---   command runs one node
---@field is_guess boolean? true if we only guessed that this file of a repository is the program
---@field has_fallen_back boolean? true if we switched to real time because of a simulator limit

---@class sim.GradeState the progress and the results of one program on one challenge
---@field entry sim.Entry
---@field attempts sim.Attempt[] the outcomes of the seeds that have finished
---@field problem string? why the program cannot run
---@field status integer? the exit status for that problem
---@field opts sim.Description? the description of the first run
---@field is_reduced boolean? true if the program failed the trial run at a tenth of the challenge's
---   rate. `opts` then describes that run
---@field light sim.Attempt? the outcome of that trial run, if it passed with a warning
---@field ours table? the figures of Hearsay's solution for the first seed, shown for comparison
---@field awaits_ours boolean? true while the run of Hearsay's solution is pending
---@field faulty_opts sim.Description? the extra run with faults that some challenges have, such as
---   3d with partitions
---@field faulty sim.Attempt? the outcome of that run, which is made only if the first seed passes
---@field awaits_faulty boolean? true while the extra run with faults is pending
---@field seeds integer? how many seeds should run; known once the first seed has finished
---@field is_partial boolean? true in a temporary copy with one seed, which yields an early result
---@field is_final boolean? true once nothing more will run
---@field is_interrupted boolean? true if Ctrl-C came before the last run had finished
---@field is_out_of_time boolean? true if the deadline came before the last run had finished

---@class sim.Grade the result of one program on one challenge
---@field task table
---@field bin string
---@field verdict sim.Verdict the combined verdict of all seeds
---@field tried sim.Tried the faults that the runs injected, and those that were left out
---@field is_passed boolean whether every seed that ran has passed, and `faulty` has not failed
---@field is_reduced boolean? true if the program failed even at a tenth of the challenge's rate
---@field cannot_judge boolean? true if nothing failed, but a seed or the program could not be
---   judged
---@field problem string? why the program could not run; such a grade has no attempts
---@field opts sim.Description? the description of the first run
---@field attempts sim.Attempt[]
---@field skipped integer? the number of seeds that did not run because time ran out
---@field passed_count integer
---@field shown sim.Attempt? the run to show the user: the worst failure, or else the first run that
---   could not be judged, or else the first seed
---@field ours table? the figures of Hearsay's solution, shown for comparison
---@field faulty sim.Attempt? the outcome of the extra run with faults that some challenges have
---@field faulty_opts sim.Description? the description of that extra run
---@field advice sim.Advice[]? commands to suggest after a failure or a warning
---@field doubts sim.Doubt[] the warnings about a pass
---@field doubted sim.Attempt? the run that caused the first warning

local grade = {}

--- Describes a run of an entry. Builds the program if necessary, and raises a failure if the
--- program cannot run.
---@param entry sim.Entry
---@param run_options string
---@return sim.Description opts
---@return string[] notes
function grade.describe(entry, run_options)
  if entry.has_one_node then
    run_options = run_options:gsub("%-%-node%-count %d+", "--node-count 1")
      :gsub(" %-%-nemesis partition", "")
  end
  local line = lists.append(kinds.command_words(run_options), entry.flags)
  local opts, why = parser.parse_run(
    lists.append(line, { "--bin", entry.bin, "--", table.unpack(entry.args) }))
  return options.resolve(failure.need(opts, why, failure.BAD_OPTIONS),
    { name = "challenge", prefers_virtual_time = not entry.flags[1] })
end

--- Whether a program may run again in real time after it hit a simulator limit. It may if its nodes
--- were processes in virtual time, and the user gave no flag such as --virtual-time or --native.
---@param entry sim.Entry
---@param opts sim.Description
---@return boolean
function grade.may_fall_back(entry, opts)
  return not entry.flags[1] and opts.engine.is_process and opts.engine.is_virtual
end

--- Makes an entry run in real time. Returns a sentence for the user.
---@param entry sim.Entry
---@param limited sim.Attempt the run that a simulator limit has ended
---@return string
function grade.fall_back(entry, limited)
  entry.flags, entry.has_fallen_back = { "--real-time" }, true
  return ("%s runs again in real time. %s"):format(
    format.clean(entry.bin), limited.limit)
end

--- Describes the quick run at a tenth of the rate that precedes a run with a high rate. Returns nil
--- for a low rate, and in real time, where the quick run would take as long as the full run.
---@param opts sim.Description
---@return sim.Description?
function grade.reduced(opts)
  return opts.rate >= HEAVY_RATE and opts.engine.is_virtual
    and description.vary(opts, { rate = opts.rate / 10 }) or nil
end

---@param entry sim.Entry
---@return string?
local function path_of(entry)
  local words = kinds.command_words(entry.bin) or {}
  return words[1] and program.locate(words[1], words[2] ~= nil)
end

--- Whether the program of an entry has to be built before it can run.
---@param entry sim.Entry
---@return boolean
function grade.needs_build(entry)
  local path = path_of(entry)
  return path ~= nil and failure.catch(build.is_pending, path) == true
end

--- Returns whether two programs cannot run for the same reason, such as a missing compiler.
---@param a sim.GradeState a state with a problem
---@param b sim.GradeState
---@return boolean
function grade.have_same_problem(a, b)
  local function missing_tool(state)
    return state.problem and obstacles.missing_tool(path_of(state.entry) or state.entry.bin)
  end
  local tool = missing_tool(a)
  return a.problem == b.problem or tool ~= nil and tool == missing_tool(b)
end

--- Runs a batch of tests in worker threads, and returns their outcomes.
---@param runs sim.Description[]
---@param how? {seeds: integer?, threads: integer?}
---@return sim.Attempt[]
function grade.run(runs, how)
  how = how or {}
  return batch.run(runs, { task = "sim.challenge.task", seeds = how.seeds, threads = how.threads })
end

--- Returns how many seeds to run when the user has not given --seeds.
---@param state sim.GradeState a state whose first seed has finished
---@param has_time boolean whether the user has set a duration with --for
---@return integer
function grade.seeds(state, has_time)
  local first, engine = state.attempts[1], state.opts.engine
  if first.account.limit or not engine.is_virtual or first.is_enough then
    return 1
  elseif has_time then
    return MOST_SEEDS
  end
  local budget = engine.is_script and SCRIPT_BUDGET or PROGRAM_BUDGET
  local size = math.max(1, first.messages + OPERATION * first.operations)
  local with_bytes = math.max(FEW_SEEDS, budget // (size + first.bytes // MESSAGE_BYTES))
  return math.max(1, math.min(MOST_SEEDS, budget // size, with_bytes))
end

--- Returns the outcome of a run as judged by one challenge's limits. Challenges such as 3d and 3e
--- share a run, which may meet the limits of one and miss those of the other.
---@param task table
---@param outcome sim.Attempt
---@return sim.Attempt
function grade.attempt_for(task, outcome)
  return task.limits and outcome.missing and outcome.missing[task.name] or outcome
end

--- Whether we guessed a file that turns out to be no node at all, such as a helper module. Its
--- challenge then has no program, and gets no mark.
---@param state sim.GradeState
---@return boolean
function grade.is_wrong_guess(state)
  local first = state.attempts[1]
  return state.entry.is_guess == true and first ~= nil and first.why_no_node ~= nil
end

--- Describes the challenge's official run with Hearsay's own solution as the program.
---@param task table
---@param seed integer
---@return sim.Description
function grade.our_run(task, seed)
  local ours = { task = task, bin = "challenges/" .. task.script .. ".lua", args = {}, flags = {} }
  return (grade.describe(ours, ("%s --seed %d"):format(task.options, seed)))
end

--- Describes the runs of an entry, and stores them in its state. Raises a failure if the program
--- cannot run.
---@param state sim.GradeState
---@param wanted sim.Wanted
---@return string[] # notes for the user about the program
function grade.prepare(state, wanted)
  local task = state.entry.task
  local opts, notes = grade.describe(state.entry,
    ("%s --seed %d"):format(task.options, wanted.seed))
  state.opts, state.faulty_opts = table.unpack(challenge_runs.list(task, opts))
  return notes
end

---@param result sim.Grade
---@param state sim.GradeState
---@param tally sim.Tally
---@return sim.Verdict
local function verdict_of(result, state, tally)
  local shown, seeds = assert(result.shown), format.count(#result.attempts, "seed")
  local mark, code = aggregate.decide(tally)
  if code == "interrupted" and result.doubts[1] then
    return verdicts.new(mark, code, "interrupted, with a warning: " .. result.doubts[1].text)
  elseif code == "interrupted" then
    return verdicts.new(mark, code, ("interrupted after %d of %s, which passed")
      :format(#result.attempts, format.count(state.seeds, "seed")))
  elseif result.is_passed then
    local rest = result.skipped and ("; no time for %d more"):format(result.skipped) or ""
    return verdicts.new(mark, code,
      code == "doubt" and result.doubts[1].text or seeds .. " passed" .. rest)
  end
  local reason = reasons.failure(shown.account)
  local condition = shown == result.faulty and doubts.with_faults(result.task) or ""
  return verdicts.new(mark, reason.kind, condition .. reason.text)
end

---@param state sim.GradeState
---@return sim.Tried
local function tried_in(state)
  local sum, also = tried.new(), state.entry.task.also
  for _, attempt in ipairs(lists.append({ state.faulty }, state.attempts)) do
    tried.add_run(sum, attempt.account, attempt.seed)
  end
  if also and not state.faulty then
    table.insert(sum["left-out"], { name = also.fault, why = "that run comes after a pass" })
  elseif not (also or sum.faults[1]) then
    table.insert(sum["left-out"], { name = "faults", why = "the challenge has none" })
  end
  return sum
end

-- Returns the first line of a problem. If that line ends with a colon, as it does before a
-- compiler's output, the first error is appended.
---@param problem string
---@return string
local function first_reason(problem)
  local line = problem:match("[^\n]*")
  local first_error = line:find(":$") and problem:match("\n%s*([^#%s][^\n]*)")
  return first_error and line .. " " .. first_error or line
end

--- Grades an entry by the attempts that have finished so far.
---@param state sim.GradeState a state that has at least one attempt, or a problem
---@return sim.Grade
function grade.of(state)
  local task, bin, attempts = state.entry.task, state.entry.bin, state.attempts
  if state.problem then
    -- A Lua script that cannot run has a mistake, such as a syntax error, so it fails the
    -- challenge. Any other program that was found but did not start gets the verdict "unknown".
    local is_unstarted = state.opts and not state.opts.engine.is_script
    local cannot_judge = is_unstarted or obstacles.has(path_of(state.entry) or bin) or nil
    return { task = task, bin = bin, is_passed = false, problem = state.problem, attempts = {},
      passed_count = 0, doubts = {}, tried = tried.new(), cannot_judge = cannot_judge,
      verdict = verdicts.new(cannot_judge and "UNKNOWN" or "INVALID", "could not run",
        first_reason(state.problem)) }
  end
  table.sort(attempts, function(a, b) return a.seed < b.seed end)
  local function with_validity(valid)
    return lists.filter(attempts, function(one) return one.passes == valid end)
  end
  local passed, failed, unknown = with_validity(true), with_validity(false),
    with_validity("unknown")
  if not failed[1] and state.faulty and state.faulty.passes == false then
    failed = { state.faulty }
  end
  local is_passed = #passed == #attempts and not failed[1]
  local worst = failed[1]
  for _, attempt in ipairs(failed) do
    worst = marks.is_worse(attempt.account.mark, assert(worst).account.mark) and attempt or worst
  end
  local result = { task = task, bin = bin, opts = state.opts, attempts = attempts,
    is_reduced = state.is_reduced, ours = state.ours, faulty = state.faulty,
    faulty_opts = state.faulty_opts, tried = tried_in(state), advice = state.entry.advice,
    skipped = state.is_out_of_time and state.seeds - #attempts or nil,
    is_passed = is_passed, passed_count = #passed,
    cannot_judge = not failed[1] and unknown[1] and true or nil,
    shown = worst or unknown[1] or attempts[1],
    doubts = json.array() }
  if is_passed then
    result.doubts, result.doubted = doubts.of(state)
  end
  result.verdict = verdict_of(result, state, { passed = #passed, failed = #failed,
    unknown = #unknown, needs_all = true, has_doubt = result.doubts[1] ~= nil,
    is_interrupted = is_passed and state.is_interrupted,
    is_limited = lists.find(unknown, function(one) return one.account.limit end) ~= nil })
  return result
end

--- Returns the grade that the user should look at first. That is the first one whose runs did not
--- all pass, or else the first with a warning or a program that could not run, or else the last.
---@param graded sim.Grade[]
---@return sim.Grade?
function grade.most_urgent(graded)
  return lists.find(graded, function(result) return not (result.is_passed or result.problem) end)
    or lists.find(graded, function(result) return result.problem or result.doubts[1] end)
    or graded[#graded]
end

return grade
