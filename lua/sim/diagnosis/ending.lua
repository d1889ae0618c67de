--- Answers questions about the end of a run: whether it was cut short, which nodes were still up,
--- and which nodes the final operations checked.

local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local lists = require "sim.base.lists"
local workloads = require "sim.workloads"

local ending = {
  --- The reason to show when a check is skipped because too few nodes are left to answer.
  NO_MAJORITY = "no node has to answer, since half of them or more have crashed",
}

--- Whether a problem ended a run before its final operations were done.
---@param run sim.Run
---@return boolean
function ending.is_early(run)
  return lists.filter(run.problems, function(problem)
    return problem.time // 1000 <= run.duration_us
  end)[1] ~= nil
end

--- Returns whether a run ended before the final operations on which its checker relies. The checker
--- would mistake such a run for a run that lost its data.
---@param run sim.Run
---@return boolean
function ending.lacks_final_phase(run)
  return workloads.get(run.workload).final ~= nil and ending.is_early(run)
end

--- Describes the period of a fault, such as "from 1.000 s to 2.500 s".
---@param window sim.Window
---@return string
function ending.span(window)
  local end_us = faults.end_us(window)
  return ("from %s %s"):format(format.seconds(window.from_us * 1000),
    end_us == math.huge and "on" or "to " .. format.seconds(end_us * 1000))
end

--- Returns the nodes that no fault has removed permanently. Only these nodes have to answer at the
--- end of a run.
---@param run sim.Run
---@param ids string[]? the nodes to consider; default: the nodes that have clients
---@return string[]
function ending.live_nodes(run, ids)
  ids = ids or run.opts.roles and run.opts.client_nodes or run.opts.nodes
  local is_gone = {}
  for _, window in ipairs(run.faults) do
    for _, id in ipairs(faults.traits(window.fault).is_permanent and window.silenced or {}) do
      is_gone[id] = true
    end
    for _, absence in ipairs(window.absences or {}) do
      is_gone[absence.node] = is_gone[absence.node] or absence.is_final
    end
  end
  return lists.filter(ids, function(id) return not is_gone[id] end)
end

--- Returns whether a majority of the nodes of each role is still alive. As in TigerBeetle's VOPR,
--- nodes have to answer only if such a majority exists.
---@param run sim.Run
---@return boolean
function ending.has_majority(run)
  for _, role in ipairs(run.opts.roles or { run.opts }) do
    if #ending.live_nodes(run, role.nodes) * 2 <= #role.nodes then
      return false
    end
  end
  return true
end

--- Finds the live nodes that the final operations of a run, such as its final reads, did not check.
---@param run sim.Run
---@return sim.Operation[] failed # a failed final operation for each node whose clients all gave up
---@return string[] unasked # the nodes to which no client sent a final operation
function ending.unchecked(run)
  local last_of_worker, best_of_node, failed, unasked = {}, {}, {}, {}
  for _, op in ipairs(frozen.original(run.history)) do
    if op.final and not op.planned then
      last_of_worker[op.worker] = op
    end
  end
  for _, op in ipairs(frozen.original(run.history)) do
    if op == last_of_worker[op.worker] and (op.outcome == "ok" or not best_of_node[op.node]) then
      best_of_node[op.node] = op
    end
  end
  for _, id in ipairs(next(best_of_node) and ending.live_nodes(run) or {}) do
    if not best_of_node[id] then
      table.insert(unasked, id)
    elseif best_of_node[id].outcome ~= "ok" then
      table.insert(failed, best_of_node[id])
    end
  end
  return failed, unasked
end

--- Returns the nodes that faults kept down for more than half of the load phase.
---@param run sim.Run
---@return string[]
function ending.mostly_down(run)
  local load_us, down_us, until_us = run.opts.time_limit * 1e6, {}, {}
  for _, window in ipairs(run.faults) do -- the faults are sorted by their start
    local to_us = math.min(faults.end_us(window), load_us)
    for _, id in ipairs(window.silenced or {}) do
      local from_us = math.max(window.from_us, until_us[id] or 0)
      down_us[id] = (down_us[id] or 0) + math.max(0, to_us - from_us)
      until_us[id] = math.max(from_us, to_us)
    end
  end
  return lists.filter(run.opts.nodes, function(id) return 2 * (down_us[id] or 0) > load_us end)
end

return ending
