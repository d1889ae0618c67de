--- Answers questions about a run's timeline: the state of each node, and which faults took effect.

local lists = require "sim.base.lists"

--- The state of a node. Its machine can be on while its process is down; it then still has its
--- unsynced writes.
---@class sim.NodeState
---@field machine "on"|"off"
---@field process "running"|"stopping"|"down"
---@field is_set_up boolean whether the servers have finished their first start and their set-up
---@field has_disk_error boolean whether a disk call has failed since the node last started
---@field is_damaged boolean whether a fault has ever damaged one of the node's files

local timeline = {}

---@type sim.NodeState
timeline.FIRST = { machine = "on", process = "running", is_set_up = false, has_disk_error = false,
  is_damaged = false }

-- How each event changes a node's state. An exit changes nothing, since a node may run several
-- programs.
---@type table<sim.NodeEventKind, table>
local CHANGES = {
  ["set up"] = { is_set_up = true },
  ["signalled"] = { process = "stopping" },
  ["shut down"] = { process = "down" },
  ["killed"] = { process = "down" },
  ["power lost"] = { process = "down", machine = "off" },
  ["started"] = { process = "running", machine = "on", has_disk_error = false },
  ["disk failed"] = { has_disk_error = true },
  ["disk damaged"] = { process = "down", is_damaged = true },
}

--- Returns the state of a node after an event.
---@param state sim.NodeState
---@param event sim.NodeEvent
---@return sim.NodeState
function timeline.after(state, event)
  local changed = {}
  for _, fields in ipairs({ state, CHANGES[event.kind] }) do
    for name, value in pairs(fields) do
      changed[name] = value
    end
  end
  return changed
end

--- Returns the events of one kind, each with the state of its node just before the event.
---@param events sim.NodeEvent[]
---@param kind sim.NodeEventKind
---@return {event: sim.NodeEvent, state: sim.NodeState}[]
function timeline.moments(events, kind)
  local moments, states = {}, {}
  for _, event in ipairs(events) do
    local state = states[event.node] or timeline.FIRST
    if event.kind == kind then
      table.insert(moments, { event = event, state = state })
    end
    states[event.node] = timeline.after(state, event)
  end
  return moments
end

--- Whether a fault took effect: it stopped a node, or its counter of effects, such as dropped
--- messages, is above zero. A fault without such a counter is assumed to take effect. A fault that
--- had no effect cannot excuse a failure.
---@param window sim.Window
---@return boolean
function timeline.took_effect(window)
  return window.effects ~= 0 or window.silenced ~= nil or (window.absences or {})[1] ~= nil
end

--- Returns the faults of a run that took effect, in the order in which they began.
---@param run sim.Run
---@return sim.Window[]
function timeline.effective(run)
  return lists.filter(run.faults, timeline.took_effect)
end

--- Returns the length of the longest period that these faults cover without a gap.
---@param windows sim.Window[] faults that have ended, in the order in which they began
---@return number seconds
function timeline.longest(windows)
  local longest_us, from_us, to_us = 0, 0, -1
  for _, window in ipairs(windows) do
    if window.from_us > to_us then
      from_us = window.from_us
    end
    to_us = math.max(to_us, window.to_us)
    longest_us = math.max(longest_us, to_us - from_us)
  end
  return longest_us / 1e6
end

--- Whether a run is known to have had no random loss and no effective fault up to a time.
---@param run sim.Run
---@param time_us number? the time since the load began; default: the end of the run
---@return boolean
function timeline.is_fault_free(run, time_us)
  if run.has_unknown_faults or (run.opts.loss or 0) > 0 then
    return false
  end
  local first = lists.find(run.faults, timeline.took_effect)
  return not first or first.from_us > (time_us or math.huge)
end

return timeline
