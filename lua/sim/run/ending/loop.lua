--- The loop in which a run waits after its load. It looks at the nodes, appends the round to
--- `run.rounds`, asks the wait's pace for the next pause, and lets that time pass.

local timers = require "sim.run.recovery.timers"

---@class sim.Pause
---@field seconds number
---@field max_work integer? the pause also ends once `world:node_work` has reached this
---@field is_confirmation true? true if the next round only confirms reads that have passed

--- Fills a round, and returns whether it is good. The first round of a wait has no `previous`.
---@alias sim.Look fun(round: sim.EndRound, previous: sim.EndRound?): boolean

--- Returns the pause before the next round, or else why the wait ends.
---@alias sim.Pace fun(round: sim.EndRound, previous: sim.EndRound?): sim.Pause|sim.WaitEnd

---@class sim.Watch
---@field role sim.RoundRole? default: "check"
---@field follows sim.EndRound? the round whose history the wait continues; default: the run's own
---@field look sim.Look

---@class sim.TimedWatch: sim.Watch
---@field seconds number no pause begins after this time
---@field pause number the seconds between two rounds
---@field increase number? each further pause is longer by this many seconds

local loop = {}

--- Appends a new round to a run, and returns it.
---@param run sim.Driver
---@param role sim.RoundRole
---@param follows sim.EndRound?
---@return sim.EndRound
function loop.begin_round(run, role, follows)
  local before = follows or { history = run.history }
  local round = { role = role, read_us = run:time_us(), reads = {}, history = before.history,
    number = before.number, load_count = before.load_count }
  table.insert(run.rounds, round)
  return round
end

--- Makes rounds until `pace` ends the wait. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param watch sim.Watch
---@param pace sim.Pace
---@return sim.EndRound last
function loop.run(run, watch, pace)
  local role = watch.role or "check"
  local round, previous = loop.begin_round(run, role, watch.follows), nil
  while true do
    round.is_good = watch.look(round, previous)
    round.ended_us = run:time_us()
    local pause = pace(round, previous)
    if type(pause) == "string" then
      round.ending = pause
      break
    end
    run:wait(pause.seconds, pause.max_work)
    round, previous = loop.begin_round(run, role, round), round
    round.is_confirmation = pause.is_confirmation
  end
  if previous and round.is_good then
    round.work = run.world:work()
    round.for_timers = timers.FIRINGS * timers.longest_of(run, timers.MAX_AWAITED)
  end
  return round
end

--- Makes rounds until one is good, or until a deadline. Each wait has a deadline of its own, so
--- that slow answers in an early wait cannot fail a later one.
---@param run sim.Driver
---@param watch sim.TimedWatch
---@return boolean is_good
function loop.until_good(run, watch)
  local began_us, seconds = run:time_us(), watch.pause
  return loop.run(run, watch, function(round, previous)
    if previous then
      run:note_wait(began_us)
      seconds = seconds + (watch.increase or 0)
    end
    if round.is_good then
      return "answered"
    end
    return round.ended_us < began_us + watch.seconds * 1e6 and { seconds = seconds } or "deadline"
  end).is_good == true
end

return loop
