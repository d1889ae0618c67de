--- Reads what scripts say about their own ability to serve, with node.set_serving and through the
--- library. A node with an empty disk may wait for all other nodes by design. If one of those has
--- crashed for good, the waiting node is stranded, and the recovery checks demand nothing of it.

local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local lists = require "sim.base.lists"

local REASON_COLUMNS = 300

local readiness = {}

--- Returns why a node says that it does not serve, or nil if it says nothing of the kind.
---@param run sim.Driver
---@param node string
---@return string?
function readiness.reason(run, node)
  local reasons = {}
  for _, outage in ipairs(run.world:declarations("outage")) do
    if outage.node == node and outage.why and outage.why ~= "" then
      table.insert(reasons, format.cut(outage.why, REASON_COLUMNS))
    end
  end
  return reasons[1] and table.concat(reasons, "; ")
end

--- Returns the live nodes that wait for a node which will never come back.
---@param run sim.Driver
---@return table<string, string> # for each such node, the id of a crashed node that it needs
function readiness.stranded(run)
  local live, stranded = ending.live_nodes(run, run.opts.nodes), {}
  if #live == #run.opts.nodes then
    return stranded
  end
  for _, wait in ipairs(run.world:declarations("wait")) do
    for _, id in ipairs(wait.ids or {}) do
      local is_gone = lists.contains(run.opts.nodes, id) and not lists.contains(live, id)
      if is_gone and lists.contains(live, wait.node) then
        stranded[wait.node] = id
      end
    end
  end
  return stranded
end

--- Explains why the first stranded node is not checked. Returns nil if no node is stranded.
---@param run sim.Driver
---@return string?
function readiness.describe_stranded(run)
  local stranded = readiness.stranded(run)
  local node = lists.find(run.opts.nodes, function(id) return stranded[id] ~= nil end)
  if not node then
    return nil
  end
  local reason = readiness.reason(run, node)
  return ("%s waits by design for %s, which has crashed%s"):format(node, stranded[node],
    reason and ('. %s says "%s"'):format(node, reason) or "")
end

--- Whether a majority of the nodes is alive and not stranded. Only then do nodes have to answer.
---@param run sim.Driver
---@return boolean
function readiness.has_majority(run)
  local stranded = readiness.stranded(run)
  for _, role in ipairs(run.opts.roles or { run.opts }) do
    local able = lists.filter(ending.live_nodes(run, role.nodes), function(id)
      return not stranded[id]
    end)
    if #able * 2 <= #role.nodes then
      return false
    end
  end
  return true
end

--- The reason to show when a check is skipped for lack of that majority.
---@param run sim.Driver
---@return string
function readiness.why_no_majority(run)
  return ending.has_majority(run) and readiness.describe_stranded(run) or ending.NO_MAJORITY
end

return readiness
