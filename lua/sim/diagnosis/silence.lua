--- Finds the nodes that have stopped answering, and stay silent even long after the last fault. The
--- verdict then blames the node for its time-outs, instead of the fault that was active when the
--- time-outs began. A node that never answered counts too, provided that another node did.

local ending = require "sim.diagnosis.ending"
local faults = require "sim.nemesis.faults"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local timeline = require "sim.record.timeline"
local workloads = require "sim.workloads"

---@class sim.Silence
---@field node string
---@field last_us integer? when the node last answered, in microseconds since the load began
---@field first sim.Operation the first request after that answer, which timed out
---@field count integer the number of requests that timed out since then

local silence = {}

local GRACE_US = 5000000 -- the time after a fault in which that fault may explain a time-out
local MIN_TIMEOUTS = 2 -- a node has stopped only after this many time-outs in a row
local FIRED_US = 2500000 -- a timer with such a period has fired in vain while a request timed out

---@type table<sim.Operation[], sim.Silence[]>
local found_in = setmetatable({}, { __mode = "k" })

-- Returns the time from which no fault can explain a time-out.
---@param run sim.Run
---@return number # the time in microseconds since the load began
local function fault_free_from(run)
  local from_us = -math.huge
  for _, window in ipairs(timeline.effective(run)) do
    local is_permanent = faults.traits(window.fault).is_permanent
    from_us = math.max(from_us, (is_permanent and window.from_us or window.to_us) + GRACE_US)
  end
  return from_us
end

--- Whether a handler keeps a client waiting for good: the run has no fault, the request is not
--- meant to block, and the script has no timer or time-out left that could wake the handler.
---@param run sim.Run
---@return boolean
function silence.is_deadlock(run)
  local waits = run.policy == "maelstrom" and timeline.is_fault_free(run) and run.pending or {}
  local function may_wake(wait)
    return not wait.is_library and (wait.period_us or wait.left_us and math.huge or 0) > FIRED_US
  end
  local function is_blocked(wait)
    return wait.requests ~= nil and not wait.left_us
  end
  return lists.find(waits, is_blocked) ~= nil and not lists.find(waits, may_wake)
end

---@param run sim.Run
---@return sim.Silence[]
local function search(run)
  local operations, last_us = workloads.get(run.workload).operations, {}
  local asked = lists.filter(frozen.original(run.history), function(op)
    local is_local = (operations[op.f] or {}).is_local
    return op.outcome ~= nil and not op.planned and not (is_local and is_local(op))
  end)
  for _, op in ipairs(asked) do
    if not (op.error and op.error.name == "timeout") then
      last_us[op.node] = math.max(last_us[op.node] or 0, op.complete_us)
    end
  end
  if not next(last_us) then -- no node has answered, which other findings report
    return {}
  end
  local by_node, is_proven, healed_us = {}, {}, fault_free_from(run)
  for _, op in ipairs(asked) do
    if op.invoke_us >= (last_us[op.node] or 0) and op.error and op.error.name == "timeout" then
      local of = by_node[op.node]
        or { node = op.node, last_us = last_us[op.node], first = op, count = 0 }
      local cause = op.error.cause -- a mistake in the node's replies is reported separately
      by_node[op.node], of.count = of, of.count + 1
      is_proven[op.node] = is_proven[op.node]
        or op.invoke_us >= healed_us and cause and cause.kind ~= "reply" and cause.kind ~= "ignored"
    end
  end
  local enough = silence.is_deadlock(run) and 1 or MIN_TIMEOUTS
  return lists.map(ending.live_nodes(run), function(id)
    return is_proven[id] and by_node[id].count >= enough and by_node[id] or nil
  end)
end

--- Returns the nodes that have stopped answering, in the order of the run's nodes. The list is
--- empty if the time-outs prove nothing, for example under --loss or after a majority has crashed.
--- It is also empty if the cluster has recovered under --recovery.
---@param run sim.Run
---@return sim.Silence[]
function silence.find(run)
  if not run.history or run.problems[1] or run.interrupted or not ending.has_majority(run)
    or run.opts.recovery and run.has_recovered or (run.opts.loss or 0) > 0 then
    return {}
  end
  found_in[run.history] = found_in[run.history] or search(run)
  return found_in[run.history]
end

--- Returns when and how `node` stopped answering, or nil if it has not stopped or never answered.
---@param run sim.Run
---@param node string
---@return sim.Silence?
function silence.of(run, node)
  return lists.find(silence.find(run), function(of)
    return of.node == node and of.last_us ~= nil
  end)
end

return silence
