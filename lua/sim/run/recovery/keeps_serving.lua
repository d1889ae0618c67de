--- After one long outage, or with --outlast-timers, this check waits for the nodes' timers and then
--- probes the nodes again. If a thread died during the outage, the damage may only show when the
--- lease that it should have renewed expires.

local exits = require "sim.verdict.exits"
local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local serves = require "sim.run.recovery.serves"
local timeline = require "sim.record.timeline"
local timers = require "sim.run.recovery.timers"
local warnings = require "sim.base.warnings"

local TIMERS = 3 -- the wait lets the longest timer fire this many times
local USUAL_TIMER = 60 -- without --outlast-timers, timers of more seconds than this are ignored
local OUTAGES, LONG_US = { "kill", "partition" }, 10000000

---@param run sim.Driver
---@return boolean
local function had_one_long_outage(run)
  local windows = timeline.effective(run)
  return #windows == 1 and lists.contains(OUTAGES, windows[1].fault)
    and windows[1].to_us - windows[1].from_us >= LONG_US
end

-- Lets the nodes' timers fire. With --outlast-timers it then also waits for the long timers, as far
-- as the nodes' activity during the first wait shows that to be affordable.
---@param run sim.Driver
---@return number # the seconds that it waited
local function wait_for_timers(run)
  local seen = timers.of(run)
  local seconds = math.max(assert(run.opts.recovery), TIMERS * timers.longest(seen, USUAL_TIMER))
  local affordable = seconds + timers.wait(run, seconds)
  if not run.opts.outlast_timers then
    return seconds
  end
  lists.append(seen, timers.of(run))
  local longest = timers.longest(seen, timers.MAX)
  local timer = timers.longest(seen, math.min(timers.MAX, affordable / TIMERS))
  if timer < longest then
    warnings.add(run.warnings, "checks off",
      ("whether the nodes still work after their timer of %.0f s"):format(longest), nil,
      "they are too busy to simulate for that long")
  end
  run:wait(math.max(0, TIMERS * timer - seconds))
  return math.max(seconds, TIMERS * timer)
end

-- Whether the run ended because a program exited normally. A program may stay up with one long
-- sleep, and exit after it. Nothing more can be checked then.
---@param run sim.Driver
---@return boolean
local function has_finished(run)
  run.cluster:take_notes(run.opts.nodes)
  local all = exits.judge(run)
  local last = all[#all]
  if select(3, run.world:ending()).code ~= "exited" or not last or last.cause ~= "finished"
    or lists.find(all, function(exit) return exit.is_fatal end) then
    return false
  end
  warnings.add(run.warnings, "checks off", "whether the nodes still work after their timers", nil,
    ("%s ends with status 0 after %.0f s"):format(last.event.node, run:time_us() / 1e6))
  return true
end

---@param run sim.Driver
---@return sim.Recovered
return function(run)
  if run.is_control or not run.opts.engine.is_virtual
    or not (run.opts.outlast_timers or had_one_long_outage(run)) then
    return {}
  end
  local seconds, why, status = failure.catch(wait_for_timers, run)
  if why then
    return { has_finished = failure.need(has_finished(run), why, status) }
  end
  local found = serves(run)
  if found.unserved then
    local problem = run.problems[#run.problems]
    problem.summary = ("%s; it had recovered, and failed again within %.0f s"):format(
      problem.summary, seconds)
  end
  return found
end
