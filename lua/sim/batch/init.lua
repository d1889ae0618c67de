--- Runs many tests at the same time, on all processors. `explore`, `challenge` and `compare` differ
-- only in their task, see sim.batch.worker.
-- @module sim.batch

local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local progress = require "sim.base.progress"
local sweep = require "sim.batch.sweep"

local batch = {}

--- Runs tests and shows the progress. Raises a failure if one cannot run or is interrupted.
-- @tparam {table,...} runs their descriptions, see sim.options
-- @tparam[opt] table how `task` (default: sim.batch.figures); `seeds` of each run, from its own up
--   (default: 1); `data` for the task; `threads`. By default tests in real time run one after the
--   other, since they would slow each other down. `on_interrupt` gets the outcomes so far.
--   `explain` gets the place of a run that cannot start and the reason, and returns the message
-- @return the outcomes: those of all seeds of the first run, then those of the second, ..
function batch.run(runs, how)
  how = how or {}
  local seeds, outcomes = how.seeds or 1, {}
  local is_real = lists.filter(runs, function(opts) return not opts.engine.is_virtual end)[1]
  local range = { first = 1, count = #runs * seeds, threads = how.threads or is_real and 1 or nil,
    keeps_ended = how.on_interrupt ~= nil }
  local shown <close> = progress.new("runs", range.count)
  shown:step(0)
  local job = { task = how.task or "sim.batch.figures", runs = runs, seeds = seeds,
    data = how.data }
  local progress_note, why, status = failure.catch(sweep.run, job, range, function(number, outcome)
    outcomes[number] = outcome
    shown:step(number)
  end)
  if why then
    failure.raise(how.explain and how.explain(#outcomes // seeds + 1, why) or why, status)
  end
  sweep.tell(progress_note, shown)
  if how.on_interrupt and not machine.wait(0) then
    shown:clear()
    how.on_interrupt(outcomes)
  end
  failure.need(machine.wait(0), "interrupted", failure.INTERRUPTED)
  return outcomes
end

return batch
