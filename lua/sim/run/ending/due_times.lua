--- Tells work that is due later from work that is lost, after a user's checker has failed steadily.
---
--- A node may have a slow timer, or keep due times in its own tables, and simulating each of its
--- polls and heartbeats until then would take too long. So we pause all nodes while their clocks go
--- on, which costs almost nothing. If the checker then finds fewer errors, or the calls keep
--- making progress, the failure is unproven. Nobody has asked for that pause, so it comes after the
--- verdict, never makes a run pass, and leaves no trace in the record.

local failure = require "sim.base.failure"
local final_reads = require "sim.run.ending.final_reads"
local interrupts = require "sim.base.interrupts"
local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local open_wait = require "sim.run.ending.open_wait"
local own_workload = require "sim.run.ending.own_workload"
local records = require "sim.record"
local results = require "sim.run.results"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"
local watch_progress = require "sim.run.ending.watch_progress"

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

-- Skips time until the slow timers have fired often enough, and the calls make no more progress.
-- Returns how many seconds it has skipped, if that leaves the failure unproven.
--
-- The probes of --recovery may have changed the result since the verdict, so this gets it anew.
---@param run sim.Driver
---@param round sim.EndRound? the round that counts
---@return integer?
local function seconds_that_help(run, round)
  local function result_now()
    round = loop.begin_round(run, "check", round)
    if own_workload.reads_again(run) then
      final_reads.again(run, round)
    end
    return own_workload.check(run, round)
  end
  local before = result_now()
  if before["valid?"] ~= false then
    return nil
  end
  local function has_improved()
    local after = result_now()
    return after["valid?"] == true or open_wait.extent(after) < open_wait.extent(before)
  end
  local timer = timers.longest_of(run, own_workload.REACH)
  local seconds, count = math.ceil(math.max(timers.MAX, timer)), 0
  local min_count = timer >= timers.SLOW and timers.FIRINGS or 1
  local has_advanced = watch_progress(run)
  local is_advancing ---@type boolean
  repeat
    skip(run, seconds)
    count, is_advancing = count + 1, has_advanced()
  until count >= (is_advancing and MAX_SKIPS or min_count)
  if is_advancing or has_improved() then
    return count * seconds
  end
  local longest = math.ceil(timers.longest_of(run, LONGEST_SKIP))
  if longest <= seconds then
    return nil
  end
  skip(run, longest) -- only once, since the simulator's own checks run in each second
  return has_improved() and count * seconds + longest or nil
end

--- Returns the record of a run, in which a failure is undecided if skipping time reduces it.
---@param run sim.Driver a run in virtual time
---@param record sim.Run
---@param counted sim.EndRound? the round that counts
---@return sim.Run
function due_times.review(run, record, counted)
  local wait = record.wait
  if not wait or wait.busy or wait.needs_reads or record.interrupted or record.problems[1]
    or run.opts.engine.server then
    return record
  end
  record.was_judged_undisturbed = not interrupts.is_pending()
  local skipped = failure.catch(seconds_that_help, run, counted)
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
