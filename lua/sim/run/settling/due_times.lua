--- Tells work that is due later from work that is lost, after a user's checker has failed steadily.
---
--- A node may have a slow timer, or keep due times in its own tables, and simulating each of its
--- polls and heartbeats until then would take too long. So we pause all nodes while their clocks go
--- on, which costs almost nothing. If the checker then finds fewer errors, or the calls keep
--- making progress, the failure is unproven. Nobody has asked for that pause, so it comes after the
--- verdict, never makes a run pass, and leaves no trace in the record.

local failure = require "sim.base.failure"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local own_workload = require "sim.run.settling.own_workload"
local records = require "sim.record"
local results = require "sim.run.results"
local settling = require "sim.run.settling"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"
local watch_progress = require "sim.run.settling.watch_progress"

local due_times = {}

local MAX_SKIPS = 2 * timers.FIRINGS
local LONGEST_SKIP = 31 * 24 * 3600 -- seconds; a longer timer stands for "never"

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

---@param run sim.Driver
---@param before table an earlier result of the checker
---@return boolean
local function has_improved(run, before)
  local after = own_workload.result_now(run)
  return after["valid?"] == true or settling.extent(after) < settling.extent(before)
end

-- Skips time until the slow timers have fired often enough, and the calls make no more progress.
-- Returns how many seconds it has skipped, if that leaves the failure unproven.
--
-- The probes of --recovery may have changed the result since the verdict, so this gets it anew.
---@param run sim.Driver
---@return integer?
local function seconds_that_help(run)
  local before = own_workload.result_now(run)
  if before["valid?"] ~= false then
    return nil
  end
  local timer = settling.longest_timer(run, own_workload.REACH)
  local seconds, count = math.ceil(math.max(timers.MAX, timer)), 0
  local min_count = timer >= timers.SLOW and timers.FIRINGS or 1
  local has_advanced = watch_progress(run)
  local is_advancing ---@type boolean
  repeat
    skip(run, seconds)
    count, is_advancing = count + 1, has_advanced()
  until count >= (is_advancing and MAX_SKIPS or min_count)
  if is_advancing or has_improved(run, before) then
    return count * seconds
  end
  local longest = math.ceil(settling.longest_timer(run, LONGEST_SKIP))
  if longest <= seconds then
    return nil
  end
  skip(run, longest) -- only once, since the simulator's own checks run in each second
  return has_improved(run, before) and count * seconds + longest or nil
end

--- Returns the record of a run, in which a failure is undecided if skipping time reduces it.
---@param run sim.Driver a run in virtual time
---@param record sim.Run
---@return sim.Run
function due_times.review(run, record)
  local wait = run.settled
  if not wait or wait.busy or wait.needs_reads or record.interrupted or record.problems[1]
    or run.opts.engine.server then
    return record
  end
  record.was_judged_undisturbed = not interrupts.is_pending()
  local skipped = failure.catch(seconds_that_help, run)
  if not skipped then
    return record
  end
  local undecided = records.extend(record,
    { wait = { seconds = wait.seconds, is_undecided = true, skipped = skipped } })
  undecided.results, undecided.details = results.build(undecided,
    { result = record.results.workload, details = record.details.workload })
  return undecided
end

return due_times
