--- The pace of a wait without a deadline: the run goes on until nothing is pending, or until its
--- outcome has stopped changing.
---
--- We cannot tell which timer leads to a missing value or to a second call, and a node may keep due
--- times in its own tables. So the wait ignores the nodes' state, and looks at the outcome in
--- growing steps. Work bounds it, so in virtual time it ends at the same point on every machine.
---
--- The rules are as follows:
---
--- - The wait ends when no node has a timer left, or when the outcome has held for long enough.
---   That is the longest of MIN_HOLD, twice the longest outage, --recovery, and two firings of the
---   nodes' longest timer for a pass or four for a failure. No outcome must hold for over an hour.
--- - A failure is still changing while it reaches new numbers of errors, or while new calls make
---   progress (watch_progress.lua). Going back and forth between known numbers is no change.
--- - If reads pass that had failed, CONFIRMATIONS more reads at random times must pass too.
--- - If the run's mark depends on the wait, it may cost MAX_WORK, which makes 15 s in real time.
---   Busy nodes get at most PAID_TIMERS for their timers. If the work runs out, a run that passes
---   so far keeps its pass and lists the check as off, and a run that fails so far is undecided.
--- - A wait that only explains a failure gets about twice the work of the run.
--- - Nearly idle nodes cost little, so they get longer than the outcome must hold. So does a
---   failing run after a long outage, since its nodes may have backed off.

local lists = require "sim.base.lists"
local loop = require "sim.run.ending.loop"
local randoms = require "hearsay.random"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"

---@class sim.OpenWatch: sim.Watch
---@field is_decisive fun(first: sim.EndRound): boolean whether the run's mark depends on the wait.
---   Otherwise the wait only explains a failure, and may cost only about as much as the run
---@field deadlines number[]? further times for a round, in seconds since the load ended
---@field reach number? the longest timer that sleeping nodes get; default: timers.MAX
---@field max_seconds integer? the longest wait; the last round then counts as the answer
---@field can_skip boolean? true if a decisive failure is then tested by skipping time, which fires
---   the slow timers; see sim.run.ending.due_times

---@class sim.Settled
---@field first sim.EndRound
---@field last sim.EndRound
---@field has_passed boolean whether the outcome was good at some time
---@field changed_us integer when a round last showed a change, since the load began
---@field counts table the world's message counts at that time
---@field busy sim.Busy

--- How long an outcome must hold before we believe it.
---@class sim.Patience
---@field firings integer how often the nodes' longest timer must fire
---@field paid_seconds number MAX_WORK pays for at most this much of that time
---@field spare fun(work: integer, hold: number): number the work for any further wait, given the
---   run's own work and the seconds for which the outcome must hold

local open_wait = {}

local MAX_WORK = 2000000 -- in the units of world:node_work
local CALL_WORK = 25 -- the cost of a call to a declared service
local SECOND_WORK = 10 -- the cost of a second in which only the simulator's own checks run
local REAL_SECOND_WORK = MAX_WORK // 15 -- the cost of a second in real time
local GROWTH = 0.5 -- each step is this share of the wait so far

-- Every outcome must hold this long, for the queues and due times that we cannot see. A failure
-- gets no more than a pass, so that it costs no more if the nodes are busy.
local MIN_HOLD = 60
local PAID_TIMERS = 600 -- seconds; MAX_WORK pays for no longer wait for the timers of busy nodes
local CONFIRMATIONS = 6 -- the further reads that must pass, once reads that failed have passed
local REST = 300 -- seconds between the last reads of nodes at rest

-- A call is repeated after its time-out and a pause, which makes two firings.
---@type sim.Patience
local FOR_PASS = { firings = 2, paid_seconds = PAID_TIMERS,
  spare = function(_, hold) return 5000 + SECOND_WORK * hold end }

---@type sim.Patience
local FOR_FAILURE = { firings = timers.FIRINGS, paid_seconds = timers.MAX,
  spare = function(work) return math.max(50000, 2 * work) end }

--- Whether no node has a timer or a time-out. Only a script shows that.
---@param run sim.Driver
---@return boolean
function open_wait.has_no_timers(run)
  return not lists.find(run.opts.nodes, function(id)
    return not run.layout:engine_of(id).is_script
      or lists.find((select(3, run.world:timers(id))), function(wait) return wait.left_us end)
  end)
end

-- Returns the work that the nodes have caused so far, at the declared services too.
---@param run sim.Driver
---@return integer
local function work_of(run)
  local work = run.world:node_work()
  for _, service in pairs(run.cluster.services or {}) do
    work = work + CALL_WORK * #service.received
  end
  return work
end

-- Returns the seconds for which an outcome must hold. A node that backs off may sleep for as long
-- as an outage has lasted, and --recovery is a delay that the user allows.
---@param run sim.Driver
---@param for_timers number the seconds that the nodes' timers need
---@return number
local function seconds_to_hold(run, for_timers)
  return math.min(timers.MAX,
    math.max(MIN_HOLD, for_timers, 2 * timing.outage(run), run.opts.recovery or 0))
end

---@param run sim.Driver
---@return integer
local function work_of_second(run)
  return run.opts.engine.is_virtual and SECOND_WORK or REAL_SECOND_WORK
end

-- Returns the pauses before a few more reads, after reads that had failed have passed. A value that
-- changes back and forth is right now and then, so the pauses are random, and fit no timer.
---@param run sim.Driver
---@param work integer what one pause may cost
---@return number[] seconds
local function confirmations(run, work)
  local random, pauses = randoms.stream(run.opts.seed, "confirmations"), {}
  for at = 1, CONFIRMATIONS do
    pauses[at] = random:unit() * math.min(2 ^ (at - 1), work / work_of_second(run))
  end
  return pauses
end

-- Returns the length of the next step. The shortest one lets every message arrive, although some
-- latencies have a long tail.
---@param run sim.Driver
---@param last sim.EndRound
---@param waited_us integer
---@return number microseconds
local function step_us(run, last, waited_us)
  local shortest = (last.is_read and timing.QUIET or 1) + 20 * run.layout.max_latency / 1000
  return math.ceil(math.max(shortest, GROWTH * waited_us / 1e6)) * 1e6
end

-- Returns the first of some times that is still to come.
---@param now_us integer
---@param times_us number[]
---@return number
local function next_of(now_us, times_us)
  return math.min(table.unpack(lists.filter(times_us, function(time_us)
    return time_us > now_us
  end)))
end

-- Returns a function that describes what the nodes have done since this call.
---@param run sim.Driver
---@return fun(): sim.Busy
local function watch_activity(run)
  local world, turns = run.world, {}
  local sent = world:counts().servers.sent
  for _, id in ipairs(run.opts.nodes) do
    turns[id] = world:activity(id).turns
  end
  return function()
    local busy = { node = run.opts.nodes[1], turns = 0,
      messages = world:counts().servers.sent - sent }
    for _, id in ipairs(run.opts.nodes) do
      local since = world:activity(id).turns - turns[id]
      if since > busy.turns then
        busy.node, busy.turns = id, since
      end
    end
    return busy
  end
end

--- Returns how much a checker's result says is wrong.
---@param result table
---@return integer
function open_wait.extent(result)
  return math.tointeger(result["lost-count"])
    or type(result.errors) == "table" and #result.errors or 0
end

--- The state of one wait.
---@class sim.OpenWait: sim.Settled
---@field run sim.Driver
---@field watch sim.OpenWatch
---@field began_work integer
---@field timer number the longest timer so far, up to timers.MAX
---@field paid_timer number the same, up to PAID_TIMERS
---@field reach number the seconds that sleeping nodes get
---@field slept_us integer the virtual time in which all nodes have slept, which is free
---@field checker_work integer the cost of the checker's calls
---@field was_seen table<integer, boolean> the extents so far
---@field confirmations number[] the pauses before the confirmations that are still to come
---@field pause {work: integer, is_whole: boolean} the nodes' work before the latest step, and
---   whether that step lets every message arrive
---@field is_at_rest boolean? whether the latest step has shown that nothing is pending
local Wait = {}
Wait.__index = Wait

-- Notes what the step that has just ended shows.
---@param previous sim.EndRound the round before that step
function Wait:note_step(previous)
  local run = self.run
  local work = run.world:node_work() - self.pause.work
  if run.opts.engine.is_virtual then -- each wake-up takes up at most one second
    self.slept_us = self.slept_us + math.max(0, run:time_us() - previous.ended_us - work * 1000000)
  end
  self.is_at_rest = self.pause.is_whole and work == 0 and open_wait.has_no_timers(run)
  self.checker_work = self.checker_work + (previous.is_read and #self.first.history or 0)
end

-- Returns how long the outcome of a round must hold, until when MAX_WORK pays for that, and the
-- work that the wait has left.
---@param last sim.EndRound
---@return number hold_seconds
---@return integer paid_us
---@return number work
function Wait:terms(last)
  local run, now_us, is_decisive = self.run, last.ended_us, self.watch.is_decisive(self.first)
  local patience = last.is_good and FOR_PASS or FOR_FAILURE
  self.timer = math.max(self.timer, timers.longest_of(run, timers.MAX))
  local hold = seconds_to_hold(run, patience.firings * self.timer)
  local paid = hold
  if last.is_good or is_decisive and self.watch.can_skip then
    self.paid_timer = math.max(self.paid_timer, timers.longest_of(run, PAID_TIMERS))
    paid = seconds_to_hold(run, math.min(PAID_TIMERS, patience.firings * self.paid_timer))
    hold = last.is_good and hold or paid
  end
  local paid_us = self.changed_us + math.ceil(math.min(paid, patience.paid_seconds) * 1e6)
  -- After a long outage, nodes may back off for any time, and without a timer.
  local is_paid = now_us < paid_us or not last.is_good and timing.had_long_outage(run)
  local budget = is_decisive and is_paid and MAX_WORK
    or math.ceil(patience.spare(self.began_work, hold))
  -- Only nodes that mostly sleep get beyond the first hour, and their further seconds are free.
  local seconds = math.min(timers.MAX, (now_us - self.first.read_us - self.slept_us) // 1000000)
  return hold, paid_us,
    budget - (work_of(run) - self.began_work) - self.checker_work - work_of_second(run) * seconds
end

-- Returns the next step, or why the wait ends.
---@param last sim.EndRound
---@return sim.Pause|sim.WaitEnd
function Wait:step(last)
  local run, now_us, began_us = self.run, assert(last.ended_us), self.first.read_us
  local limit_us = began_us + (self.watch.max_seconds or math.huge) * 1e6
  if last.is_last or now_us >= limit_us then
    return last.is_last and "answered" or "hurried"
  end
  self.reach = math.max(self.reach, timers.longest_of(run, self.watch.reach or 0) + MIN_HOLD)
  local hold, paid_us, left = self:terms(last)
  local rest_us = math.max(paid_us, self.changed_us + REST * 1000000)
  local end_us = self.changed_us + math.ceil(math.max(timers.MAX, self.reach) * 1e6)
  if self.is_at_rest and (not last.is_read or now_us >= rest_us) then
    return "at rest"
  elseif left <= 0 or now_us >= end_us then
    return now_us - self.changed_us >= hold * 1e6 and "steady" or "bound"
  end
  local times_us = { self.is_at_rest and rest_us or now_us + step_us(run, last, now_us - began_us),
    paid_us, end_us, limit_us, now_us + math.ceil(left / work_of_second(run)) * 1e6 }
  for _, seconds in ipairs(self.watch.deadlines or {}) do
    table.insert(times_us, math.floor((run.opts.time_limit + seconds) * 1e6))
  end
  local length_us = next_of(now_us, times_us) - now_us
  self.pause = { work = run.world:node_work(), is_whole = length_us >= step_us(run, last, 0) }
  return { seconds = length_us / 1e6, max_work = self.pause.work + left }
end

---@param round sim.EndRound
---@param previous sim.EndRound?
---@return sim.Pause|sim.WaitEnd
function Wait:pace(round, previous)
  local run, extent = self.run, round.extent or -1
  local work = FOR_FAILURE.spare(self.began_work, 0) // CONFIRMATIONS
  self.first = self.first or round
  if not round.is_confirmation then
    if not previous or round.is_good ~= previous.is_good or not self.was_seen[extent]
      or round.has_advanced then
      self.changed_us, self.counts = round.ended_us, run.world:counts()
    end
    self.was_seen[extent] = true
    if round.is_good and previous and previous.is_read and not previous.is_good then
      self.confirmations = confirmations(run, work)
    end
  elseif not round.is_good then
    return "answered"
  end
  if self.confirmations[1] then
    return { seconds = table.remove(self.confirmations, 1), is_confirmation = true,
      max_work = run.world:node_work() + work }
  end
  self.has_passed = self.has_passed or round.is_good == true
  return self:step(round)
end

--- Waits until the outcome of a run is known. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param watch sim.OpenWatch
---@return sim.Settled
function open_wait.run(run, watch)
  local activity = watch_activity(run)
  local wait = setmetatable({ run = run, watch = watch, began_work = work_of(run), timer = 0,
    paid_timer = 0, reach = 0, slept_us = 0, checker_work = 0, was_seen = {}, confirmations = {},
    has_passed = false }, Wait)
  local function look(round, previous)
    if previous and not round.is_confirmation then
      wait:note_step(previous)
    end
    return watch.look(round, previous)
  end
  wait.last = loop.run(run, { role = watch.role, follows = watch.follows, look = look },
    function(round, previous) return wait:pace(round, previous) end)
  wait.busy = activity()
  return wait
end

--- Returns the fact that a run still fails after a wait.
---@param run sim.Driver
---@param settled sim.Settled
---@return sim.LongerWait
function open_wait.in_vain(run, settled)
  return { seconds = timing.after_load(run, run:time_us()),
    is_real_time = not run.opts.engine.is_virtual or nil,
    busy = settled.last.ending == "bound" and settled.busy or nil }
end

return open_wait
