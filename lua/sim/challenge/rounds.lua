--- Runs the challenges in rounds, on all processors: first a few seeds of each cheap challenge,
--- then one seed of each heavy challenge, and then more seeds while time remains. Each program runs
--- as soon as it is built. A challenge with a high rate first runs at a tenth of that rate.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local grade = require "sim.challenge"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local our_figures = require "sim.challenge.our_figures"
local printer = require "sim.options.printer"
local progress = require "sim.base.progress"
local sweep = require "sim.batch.sweep"

local MINUTE = 60 -- the time limit in seconds when neither --for nor --seeds is given
local EARLY_SEEDS = 3 -- A cheap challenge runs up to this many seeds even after the deadline.
-- A run is heavy if its rate × seconds × nodes is at least this. Heavy runs wait until the cheap
-- runs of all programs have finished.
local HEAVY = 40000
-- The runs for further seeds are prepared in batches of this many per challenge and program. Ctrl-C
-- is not handled while a batch is being prepared, so a batch must be small.
local PORTION = 200

---@class sim.Wanted the user's options that control which seeds run, and how
---@field seed integer the first seed
---@field seeds integer? the number of seeds; by default grade.seeds chooses it
---@field duration number? the seconds after which no more seeds run
---@field threads integer?
---@field on_stall fun()? called if the worker threads are slow to stop after Ctrl-C
---@field json boolean whether the output is JSON, which omits the figures of Hearsay's solution

---@class sim.Listener
---@field note fun(text: string) receives a note for the user about a program
---@field ran fun(state: sim.GradeState, attempt: sim.Attempt?) called when a seed has finished.
---   `attempt` is nil after the extra run with faults, or if the program cannot run
---@field light fun(state: sim.GradeState) called when a program has passed the trial run at a tenth
---   of the challenge's rate
---@field more fun(seconds: number?) called before the remaining seeds run, with the time that is
---   left
---@field done fun() called when a challenge may have finished all its runs

---@class sim.RunJob a run, with the callback that receives its outcome
---@field opts sim.Description
---@field take fun(outcome: table)
---@field entry sim.Entry? the challenge and the user's program; nil for a run of Hearsay's solution
---@field is_needless (fun(): boolean)? whether an earlier seed has meanwhile settled the grade
---@field place integer? the entry's position in the list, which breaks ties when jobs are sorted

---@class sim.RunCount a progress bar and its count, which several calls of run() may share
---@field shown table see sim.base.progress
---@field done integer

local rounds = {}

---@param all integer
---@return sim.RunCount
local function new_count(all)
  return { shown = progress.new("runs", all), done = 0 }
end

---@param jobs sim.RunJob[] the jobs that wait for one run
---@return boolean
local function is_awaited(jobs)
  return lists.find(jobs, function(job) return not (job.is_needless and job.is_needless()) end)
    ~= nil
end

-- Runs a list of jobs. Jobs with the same options share one run, as 3d and 3e do for the same
-- program. Runs in real time go one at a time, since they would slow each other down.
---@param steps sim.RunJob[]
---@param wanted sim.Wanted
---@param deadline number?
---@param count sim.RunCount? the progress bar to advance; by default a new one for these jobs
local function run(steps, wanted, deadline, count)
  count = count or new_count(#steps)
  for _, is_virtual in ipairs({ true, false }) do
    local runs, takers, places, has_fallen_back = {}, {}, {}, nil
    for _, step in ipairs(steps) do
      local key = table.concat(printer.words(step.opts), "\0")
      if step.opts.engine.is_virtual == is_virtual then
        places[key] = places[key] or #runs + 1
        runs[places[key]] = step.opts
        lists.add(takers, places[key], step)
        has_fallen_back = has_fallen_back or step.entry and step.entry.has_fallen_back
      end
    end
    if runs[1] and not interrupts.is_pending() then
      local shown <close> = count.shown
      local range = { first = 1, count = #runs, threads = not is_virtual and 1 or wanted.threads,
        deadline = deadline, is_eager = true, keeps_ended = true, on_stall = wanted.on_stall }
      local job = { task = "sim.challenge.task", runs = runs, seeds = 1, data = has_fallen_back }
      local progress_note = sweep.run(job, range, function(place, outcome)
        shown:clear()
        for _, step in ipairs(takers[place]) do
          step.take(step.entry and grade.attempt_for(step.entry.task, outcome) or outcome)
        end
        count.done, takers[place] = count.done + #takers[place], {}
        return not lists.find(takers, is_awaited)
      end, function() shown:step(count.done) end)
      sweep.tell(progress_note, shown)
    end
  end
end

-- Builds the program of an entry, and describes its runs. Returns whether the program can run.
---@param state sim.GradeState
---@param wanted sim.Wanted
---@param listener sim.Listener
---@param earlier sim.GradeState[] the states to search for a failed build of the same program,
---   which is then not built again
---@return boolean
local function prepare(state, wanted, listener, earlier)
  local same = lists.filter(earlier, function(other)
    return other.entry.bin == state.entry.bin and other.problem and not other.opts
  end)[1]
  local notes, problem, status
  if same then
    problem, status = same.problem, same.status
  else
    notes, problem, status = failure.catch(grade.prepare, state, wanted)
  end
  for _, note in ipairs(notes or {}) do
    listener.note(note)
  end
  if problem and not interrupts.is_pending() then
    state.problem, state.status, state.is_final = problem, status, true
    listener.ran(state)
  end
  return notes ~= nil
end

---@param opts sim.Description
---@return number
local function weight(opts)
  return opts.rate * opts.time_limit * opts.node_count
end

-- Orders jobs so that light runs go first, and their verdicts do not wait for heavy runs.
---@param a sim.RunJob
---@param b sim.RunJob
---@return boolean
local function is_lighter(a, b)
  return weight(a.opts) < weight(b.opts) or weight(a.opts) == weight(b.opts) and a.place < b.place
end

---@class sim.Round the work that is queued while the first seed of each entry runs
---@field wanted sim.Wanted
---@field listener sim.Listener
---@field limited sim.GradeState[] the entries that must run again in real time
---@field later sim.RunJob[] the heavy runs, and the full runs that follow a pass at a tenth of the
---   rate
---@field ours sim.RunJob[] the runs of our solutions
---@field faulty sim.RunJob[] the extra runs with faults, such as 3d with partitions

---@param state sim.GradeState
local function note_if_final(state)
  state.is_final = state.seeds ~= nil and #state.attempts >= state.seeds
    and not (state.awaits_ours or state.awaits_faulty)
end

-- Queues the extra run with faults, if the entry's challenge has one.
---@param round sim.Round
---@param state sim.GradeState
local function add_faulty(round, state)
  local opts = state.faulty_opts
  if not opts then
    return
  end
  state.awaits_faulty = true
  table.insert(round.faulty, { opts = opts, entry = state.entry, take = function(outcome)
    failure.need(not outcome.problem, outcome.problem)
    state.faulty, state.awaits_faulty = outcome, false
    note_if_final(state)
    round.listener.ran(state)
  end })
end

-- Queues a program to run again in real time if its run hit a simulator limit and
-- grade.may_fall_back allows it. Returns true in that case, and the caller then discards the
-- outcome.
---@param round sim.Round
---@param state sim.GradeState
---@param outcome table
---@return boolean
local function falls_back(round, state, outcome)
  if not (outcome.limit and grade.may_fall_back(state.entry, state.opts)) then
    return false
  end
  if not interrupts.is_pending() then
    round.listener.note(grade.fall_back(state.entry, outcome))
    table.insert(round.limited, state)
  end
  return true
end

---@param round sim.Round
---@param state sim.GradeState
---@param outcome table the outcome of the entry's first seed
---@param seeds integer? how many seeds should run; by default grade.seeds decides
local function take_first(round, state, outcome, seeds)
  state.problem, state.attempts = outcome.problem, { not outcome.problem and outcome or nil }
  state.seeds = state.problem and 0 or seeds or grade.seeds(state, round.wanted.duration ~= nil)
  if outcome.passes == true then
    add_faulty(round, state)
  end
  note_if_final(state)
  round.listener.ran(state, state.attempts[1])
end

-- Stores the figures of Hearsay's solution in a state, so that they can be shown beside the user's.
-- If they are not precomputed for this seed, this queues a run of that solution.
---@param round sim.Round
---@param state sim.GradeState
local function add_ours(round, state)
  local task, seed = state.entry.task, round.wanted.seed
  if state.opts.node_count == 1 or round.wanted.json or state.ours or state.awaits_ours then
    return
  elseif our_figures[seed] then
    state.ours = our_figures[seed][task.name]
    return
  end
  state.awaits_ours = true
  table.insert(round.ours, { opts = grade.our_run(task, seed), take = function(outcome)
    state.ours, state.awaits_ours = outcome.figures, false
    note_if_final(state)
    round.listener.done()
  end })
end

-- Returns the job for a program's first run on a challenge. A challenge with a high rate begins
-- with a trial run at a tenth of that rate. If the trial fails, the full run is skipped.
---@param round sim.Round
---@param state sim.GradeState
---@param place integer
---@return sim.RunJob
local function first_job(round, state, place)
  local full = { opts = state.opts, entry = state.entry, place = place, take = function(outcome)
    if not falls_back(round, state, outcome) then
      take_first(round, state, outcome, round.wanted.seeds)
    end
  end }
  local reduced = grade.reduced(state.opts)
  if not reduced then
    add_ours(round, state)
    return full
  end
  return { opts = reduced, entry = state.entry, place = place, take = function(outcome)
    if falls_back(round, state, outcome) then
      return
    elseif outcome.problem or outcome.account.valid == false then
      state.opts, state.is_reduced = reduced, true
      return take_first(round, state, outcome, 1)
    end
    table.insert(round.later, full)
    add_ours(round, state)
    if outcome.account.valid == true then
      state.light = outcome.account.mark ~= "VALID" and outcome or nil
      round.listener.light(state)
    end
  end }
end

-- Returns the job for a later seed. Without --seeds, the seeds end at the first one that clearly
-- fails. Later ones are dropped even if they have finished, so the threads do not affect the grade.
---@param state sim.GradeState
---@param offset integer how many seeds come before this one
---@param wanted sim.Wanted
---@param listener sim.Listener
---@return sim.RunJob
local function later_job(state, offset, wanted, listener)
  local seed = state.opts.seed + offset
  local function is_needless()
    return offset >= state.seeds
  end
  local function take(outcome)
    if is_needless() then
      return
    end
    failure.need(not outcome.problem, outcome.problem)
    if outcome.is_enough and not wanted.seeds then
      state.seeds = offset + 1
      state.attempts = lists.filter(state.attempts, function(other) return other.seed < seed end)
    end
    table.insert(state.attempts, outcome)
    note_if_final(state)
    listener.ran(state, outcome)
  end
  return { entry = state.entry, take = take, is_needless = is_needless,
    opts = description.vary(state.opts, { seed = seed }) }
end

-- Returns the jobs for later seeds, interleaved: the second seed of each entry, then the third, and
-- so on.
---@param states sim.GradeState[]
---@param wanted sim.Wanted
---@param listener sim.Listener
---@param from integer the number of each entry's first seeds to skip
---@param most integer the maximum number of seeds of an entry, including the skipped ones
---@return sim.RunJob[]
local function later_steps(states, wanted, listener, from, most)
  local steps, offset = {}, from
  repeat
    local has_more = false
    for _, state in ipairs(states) do
      local is_wanted = offset < math.min(state.seeds or 0, most)
      has_more = has_more or is_wanted
      if is_wanted and offset >= #state.attempts then
        table.insert(steps, later_job(state, offset, wanted, listener))
      end
    end
    offset = offset + 1
  until not has_more
  return steps
end

-- Runs the first seeds of some entries. Returns the entries that must run again in real time,
-- because a simulator limit has ended their run.
---@param states sim.GradeState[]
---@param wanted sim.Wanted
---@param listener sim.Listener
---@return sim.GradeState[]
local function run_first(states, wanted, listener)
  local round = { wanted = wanted, listener = listener, limited = {}, later = {}, ours = {},
    faulty = {} }
  local ready = {}
  local function run_ready()
    table.sort(ready, is_lighter)
    run(ready, wanted)
    ready = {}
  end
  for place, state in ipairs(states) do
    if ready[1] and (place == 2 or grade.needs_build(state.entry)) then
      -- Run what is ready now, so that no verdict waits for the build of another program, and the
      -- first verdict comes at once.
      run_ready()
    end
    if not interrupts.is_pending() and prepare(state, wanted, listener, states) then
      local job = first_job(round, state, place)
      table.insert(weight(job.opts) < HEAVY and ready or round.later, job)
    end
  end
  run_ready()
  run(later_steps(states, wanted, listener, 1, EARLY_SEEDS), wanted)
  table.sort(round.later, is_lighter)
  run(lists.append(round.later, round.ours), wanted)
  run(round.faulty, wanted)
  return round.limited
end

-- Runs the seeds that are left, until the deadline or an interrupt.
---@param states sim.GradeState[]
---@param wanted sim.Wanted
---@param listener sim.Listener
---@param deadline number?
local function run_rest(states, wanted, listener, deadline)
  local function has_time()
    return not interrupts.is_pending() and (not deadline or machine.now() < deadline)
  end
  local left, most = 0, 0
  for _, state in ipairs(states) do
    left = left + math.max(0, (state.seeds or 0) - #state.attempts)
    most = math.max(most, state.seeds or 0)
  end
  if left == 0 or not has_time() then
    return
  end
  listener.more(deadline and deadline - machine.now())
  local count, from = new_count(left), 1
  while from < most and has_time() do
    run(later_steps(states, wanted, listener, from, from + PORTION), wanted, deadline, count)
    from = from + PORTION
  end
end

--- Runs all seeds, and records their outcomes in the states. After Ctrl-C, some states may have no
--- attempt.
---@param states sim.GradeState[]
---@param wanted sim.Wanted
---@param listener sim.Listener
function rounds.run(states, wanted, listener)
  local seconds = wanted.duration or not wanted.seeds and MINUTE or nil
  local deadline = seconds and machine.now() + seconds
  run_first(run_first(states, wanted, listener), wanted, listener)
  run_rest(states, wanted, listener, deadline)
end

return rounds
