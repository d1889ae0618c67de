--- Runs the challenges in rounds, on all processors: a few seeds of the cheap ones, one of the
--- heavy ones, and then more while time remains. Each program runs as soon as it is built, a heavy
--- challenge at first with a tenth of its load.

local description = require "sim.options.description"
local failure = require "sim.base.failure"
local grade = require "sim.grade"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local our_figures = require "sim.grade.our_figures"
local printer = require "sim.options.printer"
local progress = require "sim.base.progress"
local sweep = require "sim.batch.sweep"

local MINUTE = 60 -- seconds, without --for and --seeds
local EARLY_SEEDS = 3 -- of a cheap challenge; they run however little time there is
local HEAVY = 40000 -- the weight of a run that waits until all programs have had their turn
local PORTION = 200 -- seeds of a sheet that are described at a time; an interrupt waits for that

---@class sim.Wanted
---@field seed integer the first
---@field seeds integer? by default as many as take a few seconds
---@field duration number? seconds after which no more seeds run
---@field threads integer?
---@field on_stall fun()? see sim.Range
---@field json boolean it has no use for our solution

---@class sim.Listener
---@field note fun(text: string) gets what the user should know about a program
---@field ran fun(sheet: sim.GradeState, attempt: sim.Attempt?) a seed has run. Without one: its run
--- under faults has, or the program cannot run
---@field light fun(sheet: sim.GradeState) it has passed at a tenth of the load
---@field more fun(seconds: number?) more seeds begin
---@field done fun() a sheet has become final

---@class sim.RunJob a run, and who waits for its outcome
---@field opts sim.Description
---@field take fun(outcome: table)
---@field entry sim.Entry? nil for our solution
---@field place integer? among the first seeds

---@class sim.RunCount the progress of steps, perhaps over several calls
---@field shown table see sim.base.progress
---@field done integer

local rounds = {}

---@param all integer
---@return sim.RunCount
local function new_count(all)
  return { shown = progress.new("runs", all), done = 0 }
end

-- Runs steps. Equal ones run once, as do those of 3d and 3e with one program. Runs in real time
-- take turns, since they would slow each other down.
---@param steps sim.RunJob[]
---@param wanted sim.Wanted
---@param deadline number?
---@param count sim.RunCount? by default of these steps alone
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
      local job = { task = "sim.grade.task", runs = runs, seeds = 1, data = has_fallen_back }
      sweep.run(job, range, function(place, outcome)
        shown:clear()
        for _, step in ipairs(takers[place]) do
          step.take(step.entry and grade.attempt_for(step.entry.task, outcome) or outcome)
        end
        count.done = count.done + #takers[place]
      end, function() shown:step(count.done) end)
    end
  end
end

-- Builds the program of a sheet, and describes its run. Returns whether it can run.
---@param state sim.GradeState
---@param wanted sim.Wanted
---@param listener sim.Listener
---@param earlier sim.GradeState[] a program that failed to build for these is not tried again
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

-- Light runs go first, so that their verdicts do not wait for the heavy ones.
---@param a sim.RunJob
---@param b sim.RunJob
---@return boolean
local function is_lighter(a, b)
  return weight(a.opts) < weight(b.opts) or weight(a.opts) == weight(b.opts) and a.place < b.place
end

---@class sim.Round the first seeds of some sheets
---@field wanted sim.Wanted
---@field listener sim.Listener
---@field limited sim.GradeState[] those that a limit of virtual time has ended
---@field later sim.RunJob[] heavy runs, such as the full ones after reduced ones
---@field ours sim.RunJob[] the runs of our solutions
---@field faulty sim.RunJob[] the second runs, see sim.options.challenge_runs

---@param state sim.GradeState
local function note_if_final(state)
  state.is_final = state.seeds ~= nil and #state.attempts >= state.seeds
    and not (state.awaits_ours or state.awaits_faulty)
end

-- Lets a sheet run later under the fault that its challenge also asks for.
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

-- Lets a sheet run again in real time if a limit of ours has ended its run. Returns whether it did.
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
---@param outcome table of its first seed
---@param seeds integer? how many should run, if that is known
local function take_first(round, state, outcome, seeds)
  state.problem, state.attempts = outcome.problem, { not outcome.problem and outcome or nil }
  state.seeds = state.problem and 0 or seeds or grade.seeds(state, round.wanted.duration ~= nil)
  if outcome.passes == true then
    add_faulty(round, state)
  end
  note_if_final(state)
  round.listener.ran(state, state.attempts[1])
end

-- Looks up the figures of our solution for a sheet. With an unusual seed, that solution runs later.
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

-- The first run of a sheet that is prepared. At a tenth of the load only a failure is final.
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
    elseif outcome.problem or outcome.verdict.valid == false then
      state.opts, state.is_reduced = reduced, true
      return take_first(round, state, outcome, 1)
    end
    table.insert(round.later, full)
    add_ours(round, state)
    if outcome.verdict.valid == true then
      state.light = outcome.verdict.mark ~= "VALID" and outcome or nil
      round.listener.light(state)
    end
  end }
end

-- The later seeds: the second of each sheet, then the third, and so on.
---@param states sim.GradeState[]
---@param listener sim.Listener
---@param from integer seeds of a sheet that come before these
---@param most integer seeds of a sheet, with those that it has
---@return sim.RunJob[]
local function later_steps(states, listener, from, most)
  local steps, offset = {}, from
  repeat
    local has_more = false
    for _, state in ipairs(states) do
      local function take(outcome)
        failure.need(not outcome.problem, outcome.problem)
        table.insert(state.attempts, outcome)
        note_if_final(state)
        listener.ran(state, outcome)
      end
      local is_wanted = offset < math.min(state.seeds or 0, most)
      has_more = has_more or is_wanted
      if is_wanted and offset >= #state.attempts then
        table.insert(steps, { entry = state.entry, take = take,
          opts = description.vary(state.opts, { seed = state.opts.seed + offset }) })
      end
    end
    offset = offset + 1
  until not has_more
  return steps
end

-- Runs the first seeds of some sheets. Returns those that a limit of virtual time has ended.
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
      run_ready() -- no verdict waits for the build of another program, and the first for nothing
    end
    if not interrupts.is_pending() and prepare(state, wanted, listener, states) then
      local job = first_job(round, state, place)
      table.insert(weight(job.opts) < HEAVY and ready or round.later, job)
    end
  end
  run_ready()
  run(later_steps(states, listener, 1, EARLY_SEEDS), wanted)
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
    run(later_steps(states, listener, from, from + PORTION), wanted, deadline, count)
    from = from + PORTION
  end
end

--- Fills sheets. After an interrupt, some may have no attempt.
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
