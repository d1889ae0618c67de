--- Lets a run go on after its load, until nothing is pending or its outcome has stopped changing.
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
---
--- own_workload.lua applies these rules to a user's workload, and late_values.lua to final reads
--- with a deadline. After a steady failure, due_times.lua skips time to look for work that is due
--- later. Reads that pass in this wait do not show that values were late: only proof.lua does.

local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local timers = require "sim.run.recovery.timers"
local timing = require "sim.record.timing"

--- What one look at a run has shown.
---@class sim.Look
---@field is_good boolean
---@field extent integer? how much is wrong; a failure whose extent changes is still changing
---@field has_advanced boolean? true if the failure has changed in another way since the last look
---@field is_read boolean? true if the next look reads from the nodes. Time alone can change what a
---   read shows, as when a cache expires
---@field is_last boolean? true if no further wait can change the answer

---@class sim.settling.Question
---@field first sim.Look the outcome before the wait
---@field look fun(must_read: boolean?): sim.Look
---@field is_decisive boolean true if the run's mark depends on the answer. Otherwise the wait only
---   explains a failure, and may cost only about as much as the run
---@field deadlines number[]? further times for a look, in seconds since the load ended
---@field reach number? the longest timer that sleeping nodes get; default: timers.MAX
---@field max_seconds integer? the longest wait; the last look then counts as the answer
---@field can_skip boolean? true if a steady failure is then tested by skipping time, which fires
---   the slow timers; see sim.run.settling.due_times

---@alias sim.Ending
---| "answered" # a look has said that it is the last, or the caller allows no longer wait
---| "at rest" # nothing is pending
---| "steady" # the outcome has stopped changing
---| "bound" # the work ran out before that

---@class sim.Settled
---@field last sim.Look
---@field has_passed boolean whether any look was good
---@field ending sim.Ending
---@field changed_us integer when a look last showed a change, since the load began
---@field counts table the world's message counts at that time
---@field busy sim.Busy

--- How long an outcome must hold before we believe it.
---@class sim.Patience
---@field firings integer how often the nodes' longest timer must fire
---@field paid_seconds number MAX_WORK pays for at most this much of that time
---@field spare fun(work: integer, hold: number): number the work for any further wait, given the
---   run's own work and the seconds for which the outcome must hold

local settling = {}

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
function settling.has_no_timers(run)
  return not lists.find(run.opts.nodes, function(id)
    return not run.layout:engine_of(id).is_script
      or lists.find((select(3, run.world:timers(id))), function(wait) return wait.left_us end)
  end)
end

--- Returns the longest timer or time-out that the nodes have shown, up to a limit.
---@param run sim.Driver
---@param limit number
---@return number seconds
function settling.longest_timer(run, limit)
  local all = timers.of(run)
  for _, id in ipairs(run.opts.nodes) do
    for _, wait in ipairs((select(3, run.world:timers(id)))) do
      lists.append(all, { wait.left_us and wait.left_us / 1e6 })
    end
  end
  return timers.longest(all, limit)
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

-- Reads a few more times, after reads that had failed have passed. A value that changes back and
-- forth is right now and then, so the pauses are random, and fit no timer. Returns the last look,
-- which ends the wait if it has failed.
---@param run sim.Driver
---@param question sim.settling.Question
---@param work integer what one pause may cost
---@return sim.Look
local function confirm(run, question, work)
  local random, look = randoms.stream(run.opts.seed, "confirmations"), nil
  local affordable = work / work_of_second(run)
  for at = 1, CONFIRMATIONS do
    run:wait(random:unit() * math.min(2 ^ (at - 1), affordable), run.world:node_work() + work)
    look = question.look(true)
    if not look.is_good then
      look.is_last = true
      break
    end
  end
  return look --[[@as sim.Look]]
end

-- Returns the length of the next step. The shortest one lets every message arrive, although some
-- latencies have a long tail.
---@param run sim.Driver
---@param last sim.Look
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

--- Returns the time since the load ended.
---@param run sim.Driver
---@return integer seconds
function settling.seconds(run)
  return math.max(0, math.floor(run:time_us() / 1e6 - run.opts.time_limit + 0.5))
end

--- Returns how much a checker's result says is wrong.
---@param result table
---@return integer
function settling.extent(result)
  return math.tointeger(result["lost-count"])
    or type(result.errors) == "table" and #result.errors or 0
end

--- Waits until the outcome of a run is known. Raises a failure if the run ends meanwhile.
---@param run sim.Driver
---@param question sim.settling.Question
---@return sim.Settled
function settling.wait(run, question)
  local world, activity = run.world, watch_activity(run)
  local began_us, began_work, timer, paid_timer = run:time_us(), work_of(run), 0, 0
  local last, changed_us, counts = question.first, began_us, world:counts()
  local is_at_rest, has_passed, looks_work = false, last.is_good, 0
  local deadlines_us = lists.map(question.deadlines or {}, function(seconds)
    return math.floor((run.opts.time_limit + seconds) * 1e6)
  end)
  local second_work = work_of_second(run)
  local may_back_off = timing.had_long_outage(run) -- for any time, and without a timer
  local reach, slept_us = 0, 0 -- virtual time in which all nodes sleep is free
  local limit_us = began_us + (question.max_seconds or math.huge) * 1e6
  local was_seen = { [last.extent or -1] = true } -- the extents so far
  local ending ---@type sim.Ending?
  while not ending do
    timer = math.max(timer, settling.longest_timer(run, timers.MAX))
    reach = math.max(reach, settling.longest_timer(run, question.reach or 0) + MIN_HOLD)
    local now_us, patience = run:time_us(), last.is_good and FOR_PASS or FOR_FAILURE
    local hold = seconds_to_hold(run, patience.firings * timer)
    local paid = hold
    if last.is_good or question.can_skip then
      paid_timer = math.max(paid_timer, settling.longest_timer(run, PAID_TIMERS))
      paid = seconds_to_hold(run, math.min(PAID_TIMERS, patience.firings * paid_timer))
      hold = last.is_good and hold or paid
    end
    local paid_us = changed_us + math.ceil(math.min(paid, patience.paid_seconds) * 1e6)
    local rest_us = math.max(paid_us, changed_us + REST * 1000000)
    local end_us = changed_us + math.ceil(math.max(timers.MAX, reach) * 1e6)
    local is_paid = now_us < paid_us or may_back_off and not last.is_good
    local budget = question.is_decisive and is_paid and MAX_WORK
      or math.ceil(patience.spare(began_work, hold))
    -- Only nodes that mostly sleep get beyond the first hour, and their further seconds are free.
    local left = budget - (work_of(run) - began_work) - looks_work
      - second_work * math.min(timers.MAX, (now_us - began_us - slept_us) // 1000000)
    if last.is_last or now_us >= limit_us then
      ending, run.was_hurried = "answered", run.was_hurried or not last.is_last
    elseif is_at_rest and (not last.is_read or now_us >= rest_us) then
      ending = "at rest"
    elseif left <= 0 or now_us >= end_us then
      ending = now_us - changed_us >= hold * 1e6 and "steady" or "bound"
    else
      local work = world:node_work()
      local step_end_us = is_at_rest and rest_us or now_us + step_us(run, last, now_us - began_us)
      local spent_us = now_us + math.ceil(left / second_work) * 1e6
      local until_us = next_of(now_us,
        { step_end_us, paid_us, end_us, spent_us, limit_us, table.unpack(deadlines_us) })
      run:wait((until_us - now_us) / 1e6, work + left)
      if run.opts.engine.is_virtual then -- each wake-up takes up at most one second
        slept_us = slept_us
          + math.max(0, run:time_us() - now_us - (world:node_work() - work) * 1000000)
      end
      is_at_rest = until_us - now_us >= step_us(run, last, 0) and world:node_work() == work
        and settling.has_no_timers(run)
      looks_work = looks_work + (last.is_read and #run.history or 0) -- the checker's cost
      local look = question.look()
      if look.is_good ~= last.is_good or not was_seen[look.extent or -1] or look.has_advanced then
        changed_us, counts = run:time_us(), world:counts()
      end
      was_seen[look.extent or -1] = true
      if look.is_good and last.is_read and not last.is_good then
        look = confirm(run, question, FOR_FAILURE.spare(began_work, hold) // CONFIRMATIONS)
      end
      last, has_passed = look, has_passed or look.is_good
    end
  end
  return { last = last, ending = ending, changed_us = changed_us, counts = counts,
    has_passed = has_passed, busy = activity() }
end

--- Returns the fact that a run still fails after a wait.
---@param run sim.Driver
---@param settled sim.Settled
---@return sim.LongerWait
function settling.in_vain(run, settled)
  return { seconds = settling.seconds(run), is_real_time = not run.opts.engine.is_virtual or nil,
    busy = settled.ending == "bound" and settled.busy or nil }
end

return settling
