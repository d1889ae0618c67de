--- Lets the nodes finish their calls to a workload's services, before the checker reads the
--- services' state. A node repeats a lost call only after its time-out, which may be much longer
--- than the client's. A run that ended earlier would miss the repeat, and any second side effect.
---
--- We cannot tell which of a node's waits leads to another call. So the run outlasts them all.

local lists = require "sim.base.lists"
local pending = require "sim.diagnosis.pending"
local timers = require "sim.run.recovery.timers"
local warnings = require "sim.base.warnings"

local service_calls = {}

local ROUNDS = 2 -- the first outlasts a call's time-out, and the second a pause before the repeat
local MAX_WAIT = 300 -- seconds; the longest wait that a round outlasts, unless --quiet-time is more
local DELIVERY = 1 -- seconds for the repeated call to reach the service

--- Whether a run has declared services, and something has happened that can leave a call open.
---@param run sim.Driver
---@return boolean
function service_calls.may_be_open(run)
  if not run.cluster.services then
    return false
  end
  local counts = run.world:counts().servers
  return run.faults[1] ~= nil or counts.sent > counts.received
    or lists.find(run.history, function(op) return op.outcome == "info" end) ~= nil
end

-- Returns the seconds that the nodes' waits may still last. A script shows its waits. Any other
-- program reports only its long ones, so we assume that it also has one just below that length.
---@param run sim.Driver
---@return number[]
local function waits_of(run)
  local all = {}
  for _, id in ipairs(run.opts.nodes) do
    for _, wait in ipairs((select(3, run.world:timers(id)))) do
      lists.append(all, { wait.left_us and wait.left_us / 1e6 })
    end
    for _, note in ipairs(run.world:notes(id, "timer")) do
      table.insert(all, tonumber(note.text))
    end
  end
  local has_programs = lists.find(run.opts.engine.parts or { run.opts.engine }, function(engine)
    return not engine.is_script
  end)
  return lists.append(all, { has_programs and timers.SLOW or nil })
end

-- Waits for the nodes, and returns why a call may still be open after that. The text has no
-- figures of this run, so that a search can count the seeds that share it.
---@param run sim.Driver
---@return string?
local function outlast(run)
  local limit = math.max(MAX_WAIT, run.opts.quiet_time or 0)
  for _ = 1, ROUNDS do
    local seconds = timers.longest(waits_of(run), limit)
    run:wait(seconds > 0 and seconds + DELIVERY or 0)
  end
  local handler = lists.find(pending.read(run) or {}, function(of) return of.kind == "handler" end)
  if handler then
    return ("a handler still waits at %s when the run ends"):format(handler.place)
  elseif timers.longest(waits_of(run), timers.MAX) > limit then
    return ("a node has a timer or time-out of over %g s"):format(limit)
  end
  return nil
end

--- See sim.CheckSteps.
---@param run sim.Driver
---@return boolean
function service_calls.attempt(run)
  local why
  if run.opts.engine.is_virtual then
    why = outlast(run)
  elseif not run.opts.quiet_time then
    why = "a run in real time does not wait for them"
  end
  if why then
    warnings.add(run.warnings, "checks off", "late calls to services", nil,
      why .. ". Use --quiet-time to wait longer")
  end
  return true
end

return service_calls
