--- Runs the numbers of a job in threads, and hands over their outcomes in order.
--
-- Threads do not wait for each other. With a fixed count the outcomes are the same on every
-- machine. Against the clock, a run that is far slower than the others is given up.

local build = require "sim.program.build"
local failure = require "sim.base.failure"
local frozen = require "sim.record.frozen"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local printer = require "sim.options.printer"

---@class sim.Job
---@field task string the name of a module, see sim.batch.worker
---@field runs sim.Description[]
---@field seeds integer? of each run, unless the task has `vary`
---@field data any for `vary`; it must fit into JSON

---@class sim.Range
---@field first integer
---@field count integer
---@field threads integer?
---@field deadline number? by machine.now
---@field min_seconds number? seconds that any run gets; nil: a run is never given up
---@field first_grace number? seconds beyond the deadline that the first number may take
---@field stops boolean? the sweep ends at the first outcome whose `verdict` is invalid, unless
--- it has `goes_on`. One with a `checker_error` ends any sweep
---@field is_eager boolean? `take` gets outcomes as they come, and also those with a `problem`
---@field keeps_ended boolean? after ^C, `take` still gets the runs that had ended before it
---@field on_stall fun()? called if the threads are slow to stop then. The process may soon be ended

local sweep = {}

local GRACE = 2 -- seconds that a failure waits for lower numbers, if these may be given up
local STALL = 0.7 -- seconds after ^C; core/sim/interrupt.c ends the process after twice as many

--- Whether an outcome ends a sweep that `stops`.
---@param outcome table
---@return boolean
function sweep.ends_at(outcome)
  return outcome.checker_error ~= nil
    or outcome.verdict ~= nil and outcome.verdict.valid == false and not outcome.goes_on
end

--- Runs a job until its end, its deadline or an interrupt. Raises a failure if a run cannot start.
---@param job sim.Job
---@param range sim.Range
---@param take fun(number: integer, outcome: table) gets each number from the first on. A run that
--- was given up has only `is_slow`, and perhaps `command`
---@param tick? fun(done: integer) called at least five times a second, with the runs that are done
function sweep.run(job, range, take, tick)
  local waiting, next_number, last_number, done = {}, range.first, range.first - 1, 0
  local problem, status, failed_at, is_over

  -- Hands over the outcomes that are next. With `has_gaps`, it gives up the runs that still go on.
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

  local interrupt -- when it was noticed, on the clock and in processor time
  local function has_stalled()
    interrupt = interrupt or interrupts.is_pending() and { at = machine.now(), cpu = os.clock() }
    return interrupt and math.min(machine.now() - interrupt.at, os.clock() - interrupt.cpu) > STALL
  end

  local function receive(number, outcome)
    local is_cut_off = range.deadline and machine.now() >= range.deadline or interrupts.is_pending()
    if outcome.interrupted and is_cut_off or outcome.ended_late and interrupts.is_pending() then
      return
    end
    outcome.verdict = outcome.verdict and frozen.verdict(outcome.verdict) -- it has come as JSON
    if range.is_eager then
      done = done + 1
      return take(number, outcome)
    end
    waiting[number] = outcome.interrupted and { is_slow = true, command = outcome.command }
      or outcome
    last_number, done = math.max(last_number, number), done + 1
    failed_at = failed_at or range.stops and sweep.ends_at(outcome) and machine.now()
    hand_over(false)
  end

  machine.sweep({
    module = "sim.batch.worker", is_eager = true, drains = range.keeps_ended,
    first = range.first, count = range.count, threads = range.threads or machine.processors(),
    -- A thread has a Lua state of its own, so a description goes there as its command line.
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
end

return sweep
