--- Lists the timers that nodes have set, and estimates how long a run can afford to wait for them.

local lists = require "sim.base.lists"

local timers = {
  MAX = 3600, -- seconds; a longer timer stands for "never"
  MAX_AWAITED = 600, -- seconds; no proof of a loss or a difference waits for a longer timer
  SLOW = 13, -- seconds; a shorter timer fires in an ordinary run anyway
  --- A long outage or wait should let a timer fire this many times, because a periodic clean-up may
  --- act on an item only after seeing it several times.
  FIRINGS = 4,
}

-- one long wait may wake the nodes up this many times in total
local MAX_TURNS = { scripts = 100000, programs = 10000 }
local SAMPLE_SECONDS = 2 -- the time over which we measure how busy idle nodes are
local MIN_PATIENCE = 60 -- seconds

--- The pending timers of scripts, and the long waits that any program has begun.
---@param run sim.Run
---@return number[] # their lengths in seconds
function timers.of(run)
  local all = {}
  for _, id in ipairs(run.opts.nodes) do
    local pending, waits = run.world:timers(id)
    lists.append(lists.append(all, pending), waits)
    lists.append(all, lists.map(run.world:notes(id, "timer"), function(note)
      return tonumber(note.text)
    end))
  end
  return all
end

---@param list number[]
---@param limit number
---@return number # the longest timer in `list` that is at most `limit` seconds, or 0 if none is
function timers.longest(list, limit)
  local seconds = 0
  for _, timer in ipairs(list) do
    seconds = timer <= limit and math.max(seconds, timer) or seconds
  end
  return seconds
end

--- Returns the longest timer or time-out that the nodes have shown, up to a limit.
---@param run sim.Run
---@param limit number
---@return number seconds
function timers.longest_of(run, limit)
  local all = timers.of(run)
  for _, id in ipairs(run.opts.nodes) do
    for _, wait in ipairs((select(3, run.world:timers(id)))) do
      lists.append(all, { wait.left_us and wait.left_us / 1e6 })
    end
  end
  return timers.longest(all, limit)
end

--- Returns the longest timer of at most `limit` seconds, rounded up; nil if it is shorter than
--- SLOW.
---@param list number[]
---@param limit number
---@return integer? seconds
function timers.slowest(list, limit)
  local seconds = timers.longest(list, limit)
  return seconds >= timers.SLOW and math.ceil(seconds) or nil
end

--- Returns how many times the nodes have woken up, in total.
---@param run sim.Run
---@return integer
function timers.turns(run)
  local turns = 0
  for _, id in ipairs(run.opts.nodes) do
    turns = turns + run.world:activity(id).turns
  end
  return turns
end

--- Counts the nodes' wake-ups during a wait, to estimate how long a wait is affordable. Busy nodes
--- make each simulated second expensive.
---@param run sim.Run
---@param seconds number
---@param wait fun() advances the world by `seconds`
---@return number # the seconds in which the nodes would reach MAX_TURNS wake-ups at that rate
function timers.gauge(run, seconds, wait)
  local turns = timers.turns(run)
  wait()
  local budget = MAX_TURNS[run.opts.engine.is_script and "scripts" or "programs"]
  return seconds * budget / math.max(1, timers.turns(run) - turns)
end

--- Returns the longest timer that is cheap enough to wait for. To measure how busy the idle nodes
--- are, it advances the run's world by SAMPLE_SECONDS.
---@param run sim.Run
---@return number seconds
---@return number affordable # the same estimate, before it is clamped to MIN_PATIENCE and MAX
function timers.patience(run)
  local affordable = timers.gauge(run, SAMPLE_SECONDS, function() run.world:run(SAMPLE_SECONDS) end)
  return math.max(MIN_PATIENCE, math.min(timers.MAX, affordable)), affordable
end

--- Waits, and returns how many more seconds of waiting are affordable, given how busy the nodes
--- were. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param seconds number
---@return number seconds
function timers.wait(run, seconds)
  return timers.gauge(run, seconds, function() run:wait(seconds) end)
end

return timers
