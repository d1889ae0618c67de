--- Chooses a --recovery that gives stuck nodes enough time for their slow timers.

local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local runs = require "sim.run"
local timers = require "sim.run.recovery.timers"

local MARGIN = 20 -- extra seconds for the work that a timer starts
local MINUTE = 60

-- Estimates the longest timer that is cheap enough to wait for. The estimate advances a world, so
-- it is made on a repeat of the run.
---@param run sim.Run
---@return number seconds
local function longest_affordable_timer(run)
  local copy = failure.catch(runs.reopen, run, { without_spread = true })
  local _ <close> = copy and copy.world
  return copy and timers.patience(copy) or MINUTE
end

-- Returns how much more time the nodes may need.
---@param run sim.Run
---@param is_after_long_outage boolean
---@param terms sim.Terms
---@return number seconds
---@return integer? unreached # the length in seconds of a timer that is too expensive to wait for
local function extra_seconds(run, is_after_long_outage, terms)
  local engine = run.opts.engine
  local seen = lists.append(lists.append({}, run.timers), terms.timers or {})
  local longest = timers.slowest(seen, timers.MAX)
  -- A node may implement its back-off by reading the clock, without setting a timer.
  local may_back_off = is_after_long_outage or engine.is_script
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
    patience = terms.is_brief and timers.MAX or longest_affordable_timer(run)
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
---@param is_after_long_outage boolean
---@param terms sim.Terms
---@return number? recovery # the new value of --recovery; nil if more time would not help
---@return integer? unreached # the length in seconds of a timer that is too expensive to wait for
return function(run, is_after_long_outage, terms)
  local extra, unreached = extra_seconds(run, is_after_long_outage, terms)
  return extra > 0 and (run.opts.recovery or MINUTE) + extra + MARGIN or nil, unreached
end
