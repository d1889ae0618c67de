--- Tells work that is due later from work that is lost, after a user's checker has failed steadily.
---
--- A node may keep due times in its own tables, and simulating each of its polls until then would
--- take too long. So we pause all nodes while their clocks go on, which costs almost nothing. If
--- the checker then finds fewer errors, the failure is unproven. Nobody has asked for that pause,
--- so it comes after the verdict, never makes a run pass, and leaves no trace in the record.

local failure = require "sim.base.failure"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local own_workload = require "sim.run.settling.own_workload"
local records = require "sim.record"
local results = require "sim.run.results"
local settling = require "sim.run.settling"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"

local due_times = {}

-- Lets time pass without the nodes, and then lets them do what has become due.
---@param run sim.Driver
---@param seconds integer
local function skip(run, seconds)
  local world = run.world
  local running = lists.filter(run.opts.nodes, function(id) return world:is_running(id) end)
  for _, id in ipairs(running) do
    world:pause(id)
  end
  run:wait(seconds)
  for _, id in ipairs(running) do
    world:resume(id)
  end
  run:wait(timing.QUIET, 2 * world:node_work())
end

-- The probes of --recovery may have changed the result since the verdict, so this gets it anew.
---@param run sim.Driver
---@param seconds integer
---@return boolean
local function improves_after(run, seconds)
  run.history = lists.append({}, run.history)
  local before = own_workload.result_now(run)
  if before["valid?"] ~= false then
    return false
  end
  skip(run, seconds)
  local after = own_workload.result_now(run)
  return after["valid?"] == true or settling.extent(after) < settling.extent(before)
end

--- Returns the record of a run, in which a failure is undecided if skipping time reduces it.
---@param run sim.Driver a run in virtual time
---@param record sim.Run
---@return sim.Run
function due_times.review(run, record)
  local wait = run.settled
  if not wait or wait.busy or record.interrupted or record.problems[1]
    or run.opts.engine.server then
    return record
  end
  record.was_judged_undisturbed = not interrupts.is_pending()
  local seconds = math.ceil(math.max(timers.MAX, settling.longest_timer(run, own_workload.REACH)))
  if not failure.catch(improves_after, run, seconds) then
    return record
  end
  local undecided = records.extend(record,
    { wait = { seconds = wait.seconds, is_undecided = true, skipped = seconds } })
  undecided.results, undecided.details = results.build(undecided,
    { result = record.results.workload, details = record.details.workload })
  return undecided
end

return due_times
