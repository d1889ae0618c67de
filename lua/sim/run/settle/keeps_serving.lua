--- After one long outage, a run goes on for a while, and the nodes must then serve once more. A
--- thread that died in the outage is missed only when the lease ends that it should have renewed.

local lists = require "sim.base.lists"
local serves = require "sim.run.settle.serves"
local timeline = require "sim.record.timeline"

local OUTAGES, LONG_US = { "kill", "partition" }, 10000000
local TIMERS = 3 -- of the longest that a node has set
local MAX_SECONDS = 180 -- for the sake of timers

---@param run sim.Driver
---@return boolean
local function had_one_outage(run)
  local windows = timeline.struck(run)
  return #windows == 1 and lists.contains(OUTAGES, windows[1].fault)
    and windows[1].to_us - windows[1].from_us >= LONG_US
end

-- A timer that could not fire several times in the time at hand does not count.
---@param run sim.Driver
---@return number
local function seconds_to_wait(run)
  local seconds = assert(run.opts.recovery)
  for _, id in ipairs(run.opts.nodes) do
    local noted = lists.map(run.world:notes(id, "timer"), function(note)
      return tonumber(note.text)
    end)
    for _, timer in ipairs(lists.append(noted, run.world:timers(id))) do
      seconds = math.max(seconds, TIMERS * timer <= MAX_SECONDS and TIMERS * timer or 0)
    end
  end
  return seconds
end

---@type sim.Check
return {
  applies = function(run)
    return run.serving and run.opts.engine.is_virtual and had_one_outage(run)
  end,
  seconds = serves.seconds,
  attempt = function(run, progress)
    local seconds = seconds_to_wait(run)
    run:wait(seconds)
    if serves.attempt(run, progress) then
      return true
    end
    local problem = run.problems[#run.problems]
    problem.summary = ("%s; it had recovered, and failed again within %g s"):format(problem.summary,
      seconds)
    return false
  end,
}
