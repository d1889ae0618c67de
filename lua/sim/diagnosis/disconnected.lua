--- Reports a script whose own gossip graph is disconnected, so that some nodes cannot reach others.

local checks = require "hearsay.internal.graph.checks"
local declared = require "sim.graph.declared"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

-- Returns the links of the graph that the script has built. Returns nil unless that graph is known
-- to be the only route for values. For example, the script may have a second graph, or values may
-- have been seen on other links.
---@param run sim.Run
---@return sim.graph.Neighbours?
local function only_graph(run)
  local used = run.spread and run.spread.graph
  local found, file = declared.of(run.world), run.cluster.graph_files[1]
  if run.opts.mix or not found.is_own or declared.is_set_aside(found)
    or used and used["leaves-chosen"] then
    return nil
  end
  local neighbours = file and file.graph.neighbours or declared.neighbours(run.world)
  if not neighbours or declared.graph_count(run.world) > 1
    or lists.find(run.opts.nodes, function(id) return not neighbours[id] end) then
    return nil
  end
  return neighbours
end

--- Adds the incident "disconnected graph" if the graph has several parts. Call this after the run
--- has ended, and before its world is closed.
---@param run sim.Run
return function(run)
  local neighbours, ids = only_graph(run), run.opts.nodes
  local parts = neighbours and checks.parts(checks.both_ways(neighbours, ids), ids) or {}
  if parts[2] then
    incidents.add(run, { kind = "disconnected graph", node = parts[1][1],
      text = ("It has %d separate parts. For example, %s cannot reach %s."):format(#parts,
        parts[1][1], parts[2][1]) })
  end
end
