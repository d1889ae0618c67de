--- Judges the exits of programs. The supervisor reports each exit, and RULES decides what it means,
--- from the state of the node and the faults that had taken effect.

local lists = require "sim.base.lists"
local timeline = require "sim.record.timeline"

---@alias sim.ExitCause "disk"|"memory"|"shutdown"|"no restart"|"start"|"fault"|"none"
---| "child"
---| "finished" # with status 0

--- The circumstances of an exit. A rule lists only the circumstances that it tests.
---@class sim.Circumstances
---@field is_restarted boolean? whether the program was started again, because of `restart`
---@field is_child boolean? whether the process is a child of one of the node's programs
---@field is_clean boolean? whether the exit status is 0
---@field is_stopping boolean? whether the node was shutting down after a SIGTERM
---@field is_set_up boolean? whether the servers had finished their first start
---@field has_bad_disk boolean? whether a disk operation had failed, or a file was damaged
---@field is_memory_fault boolean? whether SIGSEGV, SIGBUS or SIGILL ended the program
---@field is_abort boolean? whether SIGABRT, SIGTRAP, SIGFPE or SIGSYS ended the program
---@field is_fault_free boolean? whether the exit came before any fault took effect; --loss counts
---   as a fault
---@field is_late boolean? whether the exit came after the recovery time, while --outlast-timers
---   kept the run going

---@class sim.ExitRule
---@field when sim.Circumstances
---@field cause sim.ExitCause
---@field code sim.Code? the code of the finding; nil if the exit is expected

---@class sim.Exit
---@field event sim.NodeEvent
---@field cause sim.ExitCause
---@field code sim.Code?
---@field is_fatal boolean true if the exit ends the run

local exits = {}

local MEMORY_FAULTS = { 4, 7, 11 } -- SIGILL, SIGBUS, SIGSEGV
local ABORTS = { 5, 6, 8, 31 } -- SIGTRAP, SIGABRT, SIGFPE, SIGSYS
local PASSED_ON_US = 100000 -- a shell or a launcher exits within this time after its child

-- The first rule whose `when` matches an exit decides what that exit means.
---@type sim.ExitRule[]
local RULES = {
  { when = { is_child = true, has_bad_disk = true, is_abort = true }, cause = "disk" },
  { when = { is_child = true }, cause = "child", code = "crashed child" },
  { when = { has_bad_disk = true, is_restarted = false }, cause = "disk" },
  { when = { is_memory_fault = true }, cause = "memory", code = "exited" },
  { when = { is_stopping = true, is_abort = true }, cause = "shutdown", code = "unclean shutdown" },
  { when = { is_stopping = true }, cause = "shutdown" },
  { when = { is_late = true, is_clean = true }, cause = "finished" }, -- as after `sleep 1000`
  { when = { is_restarted = false }, cause = "no restart", code = "exited" },
  { when = { is_set_up = false }, cause = "start" },
  -- sim.run.recovery.steady separately detects a program that keeps exiting
  { when = { is_clean = true }, cause = "finished" },
  { when = { has_bad_disk = true }, cause = "disk" },
  { when = { is_fault_free = false }, cause = "fault", code = "restarted" },
  { when = {}, cause = "none", code = "exited" },
}

---@type table<sim.Code, integer>
local SEVERITY = { ["unclean shutdown"] = 1, ["restarted"] = 1, ["crashed child"] = 1,
  ["exited"] = 2 }

---@param rule sim.ExitRule
---@param seen sim.Circumstances
---@return boolean
local function fits(rule, seen)
  for name, value in pairs(rule.when) do
    if seen[name] ~= value then
      return false
    end
  end
  return true
end

--- Returns whether a program died of a crash signal, such as SIGSEGV or SIGABRT.
---@param event sim.NodeEvent
---@return boolean
function exits.is_crash(event)
  return lists.contains(MEMORY_FAULTS, event.signal) or lists.contains(ABORTS, event.signal)
end

-- Returns each exit together with the state of its node at that time. The exit of a child process
-- is included only if the child crashed. It is left out if a program of the same node exited with
-- the same signal just afterwards, so that one crash is not reported twice.
---@param events sim.NodeEvent[]
---@return {event: sim.NodeEvent, state: sim.NodeState}[]
local function moments_of(events)
  local all = timeline.moments(events, "exited")
  local of_programs = lists.filter(all, function(moment) return not moment.event.is_child end)
  local function is_passed_on(child)
    return lists.find(of_programs, function(moment)
      local exit, later_us = moment.event, moment.event.time_us - child.time_us
      return exit.node == child.node and exit.signal == child.signal
        and later_us >= 0 and later_us <= PASSED_ON_US
    end)
  end
  return lists.filter(all, function(moment)
    local event = moment.event
    return not event.is_child or exits.is_crash(event) and not is_passed_on(event)
  end)
end

--- Judges all exits of a run.
---@param run sim.Run
---@return sim.Exit[]
function exits.judge(run)
  return lists.map(moments_of(run.events or {}), function(moment)
    local event, state = moment.event, moment.state
    ---@type sim.Circumstances
    local seen = {
      is_restarted = event.is_restarted == true,
      is_child = event.is_child == true,
      is_clean = event.is_clean == true,
      is_stopping = state.process == "stopping" and not event.is_restarted,
      is_set_up = state.is_set_up,
      has_bad_disk = state.has_disk_error or state.is_damaged,
      is_memory_fault = lists.contains(MEMORY_FAULTS, event.signal),
      is_abort = lists.contains(ABORTS, event.signal),
      is_fault_free = timeline.is_fault_free(run, event.time_us - run.start_us),
      is_late = run.opts.outlast_timers == true and event.time_us - run.start_us
        > (run.duration_us or math.huge) + (run.opts.recovery or math.huge) * 1e6,
    }
    local rule = assert(lists.find(RULES, function(one) return fits(one, seen) end))
    return { event = event, cause = rule.cause, code = rule.code,
      is_fatal = rule.code ~= nil and not (seen.is_restarted or seen.is_stopping or seen.is_child) }
  end)
end

--- Returns the most severe exit of a list; on a tie, the earliest exit.
---@param list sim.Exit[]
---@return sim.Exit?
function exits.worst(list)
  local worst
  for _, exit in ipairs(list) do
    local lead = worst and (SEVERITY[exit.code] or 0) - (SEVERITY[worst.code] or 0)
    if not worst or lead > 0 or lead == 0 and exit.event.time_us < worst.event.time_us then
      worst = exit
    end
  end
  return worst
end

---@class sim.ExitGroup
---@field kind "restarts"|"exits"|"crashes" the kind of the warning that describes the group
---@field list sim.Exit[]

--- Groups the exits that a verdict mentions. An exit that has ended the run is left out, since it
--- is recorded as a problem.
---@param run sim.Run
---@return sim.ExitGroup[]
function exits.groups(run)
  local restarts, others, crashes = {}, {}, {}
  for _, exit in ipairs(exits.judge(run)) do
    if exit.event.is_restarted then
      table.insert(restarts, exit)
    elseif exit.code and exit.event.is_child then
      table.insert(crashes, exit)
    elseif exit.code and not exit.is_fatal then
      table.insert(others, exit)
    end
  end
  return { { kind = "restarts", list = restarts }, { kind = "exits", list = others },
    { kind = "crashes", list = crashes } }
end

return exits
