--- Executes many runs on several threads, and passes their outcomes to the caller, by default in
--- order. Each run has a number, which for explore is its seed.
---
--- A slow run does not hold up the other threads. With `min_seconds`, a run that is far slower than
--- the others is abandoned. So `min_seconds`, like a deadline, makes the outcomes depend on the
--- machine's speed even in virtual time.

local build = require "sim.program.build"
local failure = require "sim.base.failure"
local frozen = require "sim.record.frozen"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local pages = require "sim.show.page"
local printer = require "sim.options.printer"

---@class sim.Job
---@field task string the name of the module that turns each run into an outcome, such as
---   "sim.explore.task"
---@field runs sim.Description[]
---@field seeds integer? how many seeds each run gets; unused if the task generates its runs with
---   `vary`
---@field data any a value to pass to the task's functions, which must be encodable as JSON

---@class sim.Range
---@field first integer
---@field count integer
---@field threads integer?
---@field deadline number? when the sweep ends, on the clock of machine.now
---@field min_seconds number? a run is abandoned as too slow once it has taken this many seconds,
---   and far longer than its thread's earlier runs. It needs a `deadline`
---@field first_grace number? how many seconds the first run may continue past the deadline
---@field stops boolean? the sweep ends at the first invalid outcome, unless that outcome has
---   `goes_on`. A `checker_error` ends it even without `stops`. Neither applies with `is_eager`
---@field is_eager boolean? the caller gets outcomes as they finish, not in order, and also gets
---   those of runs that could not start
---@field keeps_ended boolean? after Ctrl-C, the caller still gets the runs that had already
---   finished
---@field on_stall fun()? called if the threads are slow to stop after Ctrl-C, shortly before the
---   process may be ended

local sweep = {}

-- With `stops` and `min_seconds`, the sweep waits this many seconds after a failure for runs with
-- lower numbers, and then abandons them.
local GRACE = 2
-- seconds after Ctrl-C; core/sim/interrupt.c may end the process after about twice as long
local STALL = 0.7

--- Whether an outcome ends a sweep that stops at its first failure.
---@param outcome table
---@return boolean
function sweep.ends_at(outcome)
  return outcome.checker_error ~= nil
    or outcome.verdict ~= nil and outcome.verdict.valid == false and not outcome.goes_on
end

--- Runs a job until its end, its deadline or an interrupt. Raises a failure if a run cannot start,
--- unless `range.is_eager` is set.
---@param job sim.Job
---@param range sim.Range
---@param take fun(number: integer, outcome: table): boolean? the callback for each outcome, in
---   order unless `range.is_eager` is set. The outcome of an abandoned run has only `is_slow`, and
---   perhaps `command`. With `is_eager`, it returns true to end the sweep
---@param tick? fun(done: integer) called with the count of finished runs, after each run and about
---   five times a second while none finishes
---@return string? progress # after Ctrl-C, how far the first of the unfinished runs had come, if it
---   was a long one
function sweep.run(job, range, take, tick)
  local waiting, next_number, last_number, done = {}, range.first, range.first - 1, 0
  local problem, status, failed_at, is_over
  local progress, progress_number = nil, math.huge

  -- Passes finished outcomes to `take` in order, up to the first missing one. With `has_gaps`, it
  -- continues to the last finished run, and reports the missing runs as too slow.
  local function hand_over(has_gaps)
    while not is_over and (waiting[next_number] or has_gaps and next_number < last_number) do
      local outcome = waiting[next_number] or { is_slow = true }
      problem, status = outcome.problem, outcome.status
      if not problem then
        take(next_number, outcome)
      end
      is_over = problem ~= nil or outcome.checker_error ~= nil
        or range.stops and sweep.ends_at(outcome)
      waiting[next_number], next_number = nil, next_number + 1
    end
  end

  local function is_late()
    local grace = next_number == range.first and not waiting[range.first] and range.first_grace or 0
    return range.deadline ~= nil and machine.now() >= range.deadline + grace
  end

  local interrupt -- when Ctrl-C was noticed, in wall time and in processor time
  local function has_stalled()
    interrupt = interrupt or interrupts.is_pending() and { at = machine.now(), cpu = os.clock() }
    return interrupt and math.min(machine.now() - interrupt.at, os.clock() - interrupt.cpu) > STALL
  end

  local function receive(number, outcome)
    local is_cut_off = range.deadline and machine.now() >= range.deadline or interrupts.is_pending()
    if outcome.progress and interrupts.is_pending() and number < progress_number then
      progress, progress_number = outcome.progress, number
    end
    local is_unwanted = outcome.ended_late or not range.keeps_ended
    if outcome.interrupted and is_cut_off or is_unwanted and interrupts.is_pending() then
      return
    end
    -- Verdicts are read-only, but decoding from JSON gives a plain table. So freeze it again.
    outcome.verdict = outcome.verdict and frozen.verdict(outcome.verdict)
    if range.is_eager then
      done, is_over = done + 1, take(number, outcome) == true
      return
    end
    waiting[number] = outcome.interrupted and { is_slow = true, command = outcome.command }
      or outcome
    last_number, done = math.max(last_number, number), done + 1
    failed_at = failed_at or range.stops and sweep.ends_at(outcome) and machine.now()
    hand_over(false)
  end

  machine.sweep({
    module = "sim.batch.worker", is_eager = true, drains = true,
    first = range.first, count = range.count, threads = range.threads or machine.processors(),
    -- Each thread has its own Lua state, so the options of each run are sent to it as a command
    -- line.
    argument = json.encode({ task = job.task, lines = lists.map(job.runs, printer.words),
      seeds = job.seeds, data = job.data, built = build.built, deadline = range.deadline,
      min_seconds = range.min_seconds, first = range.first, first_grace = range.first_grace }),
  }, function(number, text)
    if number then
      receive(number, json.decode(text))
    end
    if tick then
      tick(done)
    end
    if range.on_stall and has_stalled() then
      range.on_stall()
      return true
    end
    return is_over or is_late()
      or range.min_seconds and failed_at and machine.now() >= failed_at + GRACE
  end)
  hand_over(true)
  failure.need(not problem, problem, status)
  return progress
end

--- Prints how far an interrupted run had come.
---@param progress string? the result of sweep.run
---@param shown table the progress display, which must make room; see sim.base.progress
function sweep.tell(progress, shown)
  if progress then
    shown:clear()
    pages.complain("hearsay: " .. progress)
  end
end

return sweep
