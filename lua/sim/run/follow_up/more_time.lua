--- Chooses the options that give a run enough time for the slow timers of its nodes.

local ending = require "sim.diagnosis.ending"
local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local reruns = require "sim.run.reruns"
local timers = require "sim.run.recovery.timers"

---@class sim.Lack what the nodes lack at the end of a run
---@field values boolean
---@field answers boolean
---@field is_after_long_outage boolean

local MARGIN = 20 -- extra seconds for the work that a timer starts
local MINUTE = 60

-- Estimates the longest timer that is cheap enough to wait for. The estimate advances a world, so
-- it is made on a repeat of the run.
---@param run sim.Run
---@return number seconds
local function longest_affordable_timer(run)
  local copy = failure.catch(reruns.open, run, { without_spread = true })
  local _ <close> = copy and copy.world
  return copy and timers.patience(copy) or MINUTE
end

-- Returns the time that the longest of the short timers needs to fire once for each node. If each
-- firing serves one peer, as in round-robin gossip, it takes that long to reach all peers.
---@param run sim.Run
---@return integer seconds
local function time_for_all_peers(run)
  return math.min(timers.MAX, math.ceil(#run.opts.nodes * timers.longest(run.timers, timers.SLOW)))
end

-- Returns how much more time the nodes may need.
---@param run sim.Run
---@param lack sim.Lack
---@param terms sim.Terms
---@return number seconds
---@return integer? unreached # the length in seconds of a timer that is too expensive to wait for
local function extra_seconds(run, lack, terms)
  local engine = run.opts.engine
  local seen = lists.append(lists.append({}, run.timers), terms.timers or {})
  local longest = timers.slowest(seen, timers.MAX)
  -- A node may implement its back-off by reading the clock, without setting a timer.
  local may_back_off = lack.is_after_long_outage or (engine.is_script and not lack.values)
  if engine.server and terms.has_recovery then
    return 0
  elseif engine.server and terms.has_quiet_time then
    may_back_off = false
  end
  if not (longest or may_back_off) then
    return 0
  end
  local patience = terms.patience
  if not patience then
    patience = terms.budget and timers.MAX or longest_affordable_timer(run)
  end
  local timer = timers.slowest(seen, patience)
  local firings = math.max(timers.FIRINGS, #run.opts.nodes) -- each firing may serve only one peer
  local seconds = math.min(timers.MAX, firings * (timer or 0))
  if may_back_off then
    -- probing a server is expensive, so it gets the shorter wait
    local choose = engine.server and math.min or math.max
    seconds = math.max(seconds,
      choose(math.floor(patience), timers.FIRINGS * (run.opts.recovery or MINUTE)))
  end
  return seconds, longest ~= timer and longest or nil
end

---@param run sim.Run
---@param lack sim.Lack
---@param terms sim.Terms
---@return table<string, number> options # new values for --recovery and --quiet-time, if needed
---@return integer? unreached # the length in seconds of a timer that is too expensive to wait for
return function(run, lack, terms)
  local opts, options = run.opts, {}
  local recovery = opts.recovery or MINUTE
  local extra, unreached = extra_seconds(run, lack, terms)
  local has_read_once = lack.values and not run.history[#run.history].round -- as Maelstrom does
  local has_retried_final_reads = opts.idle and ending.unchecked(run)[1]
  local has_retried = lack.answers or not has_read_once or has_retried_final_reads
  if extra > 0 and has_retried then
    options.recovery = recovery + extra + MARGIN
  end
  if has_read_once and not (opts.engine.server and terms.has_quiet_time) then
    local quiet = math.max(recovery, 2 * (opts.quiet_time or 0)) + extra
    options["quiet-time"] = terms.budget and math.max(quiet, time_for_all_peers(run)) or quiet
  end
  return options, unreached
end
