--- The work of each thread in a batch: it runs tests one after the other, and sums each up.
-- @module sim.batch.worker

local build = require "sim.program.build"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local machine = require "hearsay.machine"
local options = require "sim.options"
local runs = require "sim.run"
local warnings = require "sim.base.warnings"

--- A module that says what a batch wants from its runs.
---@class sim.Task
---@field summarize fun(run: sim.Run, data: any, number: integer): table returns the outcome,
--- which must fit into JSON
---@field vary? fun(opts: sim.Description, seed: integer, data: any): sim.Description makes the run
--- of a number from the job's only one. Without it the numbers count through runs and seeds
---@field on_start? fun(world: table, opts: sim.Description, get_run: function) see sim.run.runner
---@field without_spread boolean? the same
---@field review? fun(run: sim.Run, outcome: table): table may run more, once the run's world is
--- closed, and returns the whole outcome

local LONG_RUN = 100000 -- in the units of world:node_work; a script needs a third of a second
local SLOWER = 10 -- than the mean of the runs before it, for a run to be given up

-- Returns a function from a number to the description of its run.
local function describer(job, task)
  local last_place, last
  return function(number)
    local place = task.vary and 1 or (number - 1) // job.seeds + 1
    if place ~= last_place then
      last, last_place = options.describe(job.lines[place]), place
    end
    if task.vary then
      return task.vary(last, number, job.data)
    end
    return description.vary(last, { seed = last.seed + (number - 1) % job.seeds })
  end
end

-- Runs a test, and closes its world, since the next run may need its programs.
local function run_once(task, describe, number, data)
  local run, message, status = failure.catch(function()
    return failure.need(runs.make(describe(number),
      { on_start = task.on_start, without_spread = task.without_spread, tells_late = true }))
  end)
  local _ <close> = run and run.world
  if not run then
    return machine.wait(0) and { problem = message, status = status }
      or { interrupted = true } -- while its nodes started
  end
  -- Ctrl-C may have interrupted its nodes or its checker.
  local ended_late = not (run.was_judged_undisturbed or machine.wait(0)) or nil
  local outcome = task.summarize(run, data, number)
  outcome.ended_late = ended_late
  outcome.interrupted, outcome.command = run.interrupted, outcome.command or run.command
  local stopped = warnings.find(run.warnings, "interrupted")
  if stopped and run.world:node_work() >= LONG_RUN then
    outcome.progress = ("in seed %d, %s"):format(run.opts.seed, stopped.text)
  end
  return outcome, run
end

--- @tparam string argument the job as JSON, see sim.batch.sweep
-- @treturn function from a number to JSON: the outcome, with `command`, `interrupted` and
--   `progress`; or `problem`, why it could not run, with the exit `status`
return function(argument)
  local job, count, seconds = json.decode(argument), 0, 0
  local task = require(job.task)
  local describe = describer(job, task)
  build.built = job.built
  collectgarbage("incremental", 400)
  return function(number)
    collectgarbage() -- cheapest between runs, when little is alive
    local start = machine.now()
    local mean = seconds / math.max(count, 1)
    local allowed = job.min_seconds and math.max(job.min_seconds, SLOWER * mean)
    local deadline = allowed and math.min(job.deadline, start + allowed) or job.deadline
    machine.deadline(number == job.first and job.first_grace and job.deadline + job.first_grace
      or deadline)
    local outcome, run = run_once(task, describe, number, job.data)
    count, seconds = count + 1, seconds + machine.now() - start
    if run and task.review then
      machine.deadline(job.deadline)
      outcome = task.review(run, outcome)
    end
    return json.encode(outcome)
  end
end
