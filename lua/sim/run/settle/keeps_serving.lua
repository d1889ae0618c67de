--- After one long outage, or with --outlast-timers, a run goes on for a while, and the nodes must
--- then serve once more. A thread that died in the outage is missed only when the lease ends that
--- it should have renewed.

local lists = require "sim.base.lists"
local serves = require "sim.run.settle.serves"
local timeline = require "sim.record.timeline"
local warnings = require "sim.base.warnings"

local OUTAGES, LONG_US = { "kill", "partition" }, 10000000
local TIMERS = 3 -- of the longest that a node has set
local USUAL_TIMER, MAX_TIMER = 60, 3600 -- seconds; a longer timer stands for "never"
local MAX_TURNS = { scripts = 100000, programs = 10000 } -- of all nodes, for timers over the usual

---@param run sim.Driver
---@return boolean
local function had_one_outage(run)
  local windows = timeline.struck(run)
  return #windows == 1 and lists.contains(OUTAGES, windows[1].fault)
    and windows[1].to_us - windows[1].from_us >= LONG_US
end

---@param run sim.Driver
---@return number[] seconds
local function timers_of(run)
  local timers = {}
  for _, id in ipairs(run.opts.nodes) do
    lists.append(timers, run.world:timers(id))
    lists.append(timers, lists.map(run.world:notes(id, "timer"), function(note)
      return tonumber(note.text)
    end))
  end
  return timers
end

---@param timers number[]
---@param limit number
---@return number seconds 0 if none is within the limit
local function longest(timers, limit)
  local seconds = 0
  for _, timer in ipairs(timers) do
    seconds = timer <= limit and math.max(seconds, timer) or seconds
  end
  return seconds
end

---@param run sim.Driver
---@return integer
local function count_turns(run)
  local turns = 0
  for _, id in ipairs(run.opts.nodes) do
    turns = turns + run.world:activity(id).turns
  end
  return turns
end

-- The first part of the wait shows how busy the nodes are, and so how long a second part can be.
---@param run sim.Driver
---@return number seconds that it has waited
local function wait_for_timers(run)
  local timers, turns = timers_of(run), count_turns(run)
  local seconds = math.max(assert(run.opts.recovery), TIMERS * longest(timers, USUAL_TIMER))
  run:wait(seconds)
  if not run.opts.outlast_timers then
    return seconds
  end
  lists.append(timers, timers_of(run))
  local budget = MAX_TURNS[run.opts.engine.is_script and "scripts" or "programs"]
  local affordable = seconds + seconds * budget / math.max(1, count_turns(run) - turns)
  local timer = longest(timers, math.min(MAX_TIMER, affordable / TIMERS))
  if timer < longest(timers, MAX_TIMER) then
    warnings.add(run.warnings, "checks off", ("whether the nodes outlast their timer of %.0f s")
      :format(longest(timers, MAX_TIMER)), nil, "they are too busy for so long a run")
  end
  run:wait(math.max(0, TIMERS * timer - seconds))
  return math.max(seconds, TIMERS * timer)
end

---@type sim.Check
return {
  applies = function(run)
    return run.serving and run.opts.engine.is_virtual and not run.is_control
      and (run.opts.outlast_timers or had_one_outage(run))
  end,
  seconds = serves.seconds,
  attempt = function(run, progress)
    local seconds = wait_for_timers(run)
    if serves.attempt(run, progress) then
      return true
    end
    local problem = run.problems[#run.problems]
    problem.summary = ("%s; it had recovered, and failed again within %.0f s"):format(
      problem.summary, seconds)
    return false
  end,
}
