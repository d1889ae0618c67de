--- Reports a script whose own gossip graph is disconnected, so that some nodes cannot reach others.
--- That may also be the work of a node that has crashed for good.

local checks = require "hearsay.internal.graph.checks"
local declared = require "sim.graph.declared"
local ending = require "sim.diagnosis.ending"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local topology = require "hearsay.topology"

local NAMED = 4 -- crashed nodes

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
  if not neighbours and found.name then -- any program can report a name, so it may be unknown
    local is_known, built = pcall(topology.build, found.name, run.opts.nodes)
    neighbours = is_known and built or nil
  end
  if not neighbours or declared.graph_count(run.world) > 1
    or lists.find(run.opts.nodes, function(id) return not neighbours[id] end) then
    return nil
  end
  return neighbours
end

-- Returns the parts of a graph among some of its nodes.
---@param neighbours sim.graph.Neighbours
---@param ids string[]
---@return string[][]
local function parts_among(neighbours, ids)
  local among = {}
  for _, id in ipairs(ids) do
    among[id] = true
  end
  local links = {}
  for _, id in ipairs(ids) do
    links[id] = lists.filter(neighbours[id], function(other) return among[other] end)
  end
  return (checks.parts(checks.both_ways(links, ids), ids))
end

--- Adds the incident "disconnected graph" if the graph has several parts. Call this after the run
--- has ended, and before its world is closed.
---@param run sim.Run
return function(run)
  local ids = run.opts.nodes
  local live = ending.live_nodes(run, ids)
  local is_built_in = declared.of(run.world).name ~= nil -- those are all connected
  local neighbours = (not is_built_in or #live < #ids) and only_graph(run)
  local parts, subject = neighbours and parts_among(neighbours, ids) or {}, "It has"
  if neighbours and not parts[2] and #live < #ids then
    local gone = lists.filter(ids, function(id) return not lists.contains(live, id) end)
    parts = parts_among(neighbours, live)
    subject = ("Without %s, which crashed, it has"):format(format.list(gone, NAMED, tostring))
  end
  if parts[2] then
    incidents.add(run, { kind = "disconnected graph", node = parts[1][1],
      text = ("%s %d separate parts. For example, %s cannot reach %s."):format(subject, #parts,
        parts[1][1], parts[2][1]) })
  end
end
