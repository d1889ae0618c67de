--- How a run ended: whether it reached its end, which nodes were up then, and what they showed.

local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

local ending = {
  --- Why a check that needs answers was off.
  NO_MAJORITY = "no node has to answer, since half of them or more have crashed",
}

local NAMED = 4 -- nodes in a sentence

--- Whether a problem ended a run before its final operations were done.
---@param run sim.Run
---@return boolean
function ending.is_early(run)
  return lists.filter(run.problems, function(problem)
    return problem.time // 1000 <= run.duration_us
  end)[1] ~= nil
end

--- The time of a window in words: "from 1.000 s to 2.500 s".
---@param window sim.Window
---@return string
function ending.span(window)
  local end_us = faults.end_us(window)
  return ("from %s %s"):format(format.seconds(window.from_us * 1000),
    end_us == math.huge and "on" or "to " .. format.seconds(end_us * 1000))
end

--- The nodes that no fault has taken away for good. Only these have to answer in the end.
---@param run sim.Run
---@return string[]
function ending.live_nodes(run)
  local is_gone = {}
  for _, window in ipairs(run.faults) do
    for _, id in ipairs(faults.traits(window.fault).is_permanent and window.silenced or {}) do
      is_gone[id] = true
    end
  end
  return lists.filter(run.opts.nodes, function(id) return not is_gone[id] end)
end

--- Whether most nodes are left. As in TigerBeetle's VOPR, nodes only have to answer if that holds.
---@param run sim.Run
---@return boolean
function ending.has_majority(run)
  return #ending.live_nodes(run) * 2 > #run.opts.nodes
end

--- Finds the live nodes about which the final operations of a run prove nothing.
---@param run sim.Run
---@return sim.Operation[] failed the last operation of each node at which all clients gave up
---@return string[] unasked the nodes without a client
function ending.unchecked(run)
  local last_of_worker, best_of_node, failed, unasked = {}, {}, {}, {}
  for _, op in ipairs(run.history) do
    if op.final and not op.planned then
      last_of_worker[op.worker] = op
    end
  end
  for _, op in ipairs(run.history) do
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

--- Says why a run that Maelstrom accepts shows too little; nil if it shows enough.
---@param run sim.Run
---@return string?
function ending.doubt(run)
  local finals = lists.filter(run.history, function(op) return op.final and not op.planned end)
  local has_succeeded = lists.filter(finals, function(op) return op.outcome == "ok" end)[1]
  if finals[1] and not has_succeeded or run.has_no_read_back then
    return "no final read succeeded, so nothing shows what the nodes have kept"
  end
end

--- Says which live nodes were not checked in the end; nil if all were.
---@param run sim.Run
---@return string?
function ending.caveat(run)
  local failed, unasked = ending.unchecked(run)
  local ids = lists.append(lists.map(failed, function(op) return op.node end), unasked)
  if not ids[1] then
    return nil
  end
  return ("%s not checked in the end"):format(#ids > NAMED and format.count(#ids, "node") .. " were"
    or format.join(ids, " and ") .. (ids[2] and " were" or " was"))
end

return ending
