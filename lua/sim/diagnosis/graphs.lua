--- Finds mistakes in a script's graph code that would make real nodes fail, or build different
--- graphs. It uses two kinds of evidence: the graphs that the nodes report having built
--- (hearsay.gossip.own_graph), and trial runs of their graph files (sim.graph.rehearsal).

local declared = require "sim.graph.declared"
local disagreement = require "sim.graph.disagreement"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local topology = require "hearsay.topology"

local BY_DESIGN = " If they should differ, see `hearsay help gossip`."

---@param title string the name by which the incident's text refers to the graph
---@param found sim.graph.Disagreement
---@return sim.Incident
local function different(title, found)
  local link = format.clean(disagreement.describe(found))
  return { kind = "different graphs", node = found.has,
    summary = "the nodes build different graphs: " .. link,
    text = ("in %s, %s. %s%s"):format(title, link, disagreement.ADVICE, BY_DESIGN) }
end

---@param file sim.graph.ScriptFile
---@return sim.Incident?
local function of_file(file)
  local found = file.rehearsal
  if found.error then
    return { kind = "graph fails", node = found.error.node,
      summary = format.clean("a real node cannot build the graph " .. file.name),
      text = ("as a real node it would fail init: %s. %s"):format(found.error.text,
        disagreement.ADVICE) }
  end
  return found.disagreement and different("topology " .. file.name, found.disagreement)
end

-- Groups the nodes' reports by the graph that they describe. Under --mix, only nodes that run the
-- same program must agree, so each program's reports get a separate list.
---@param cluster table
---@return table[][]
local function statements_by_graph(cluster)
  local all, by_key, group_of = {}, {}, cluster.opts.group_of
  for _, built in ipairs(cluster.world:declarations("built graph")) do
    local key = ("%s %s"):format(built.number, group_of and group_of[built.node].number)
    built.id = built.node
    lists.add(by_key, key, built)
    if #by_key[key] == 1 then
      table.insert(all, by_key[key])
    end
  end
  return all
end

---@param cluster table
---@param built table what a node reported about its topology, which has a name such as "ring"
---@return sim.graph.View?
local function view_of(cluster, built)
  local file = lists.find(cluster.graph_files, function(one) return one.name == built.name end)
  if file then
    return { id = built.id, neighbours = file.graph.neighbours }
  end
  local is_known, neighbours = pcall(topology.build, built.name, cluster.nodes)
  return is_known and { id = built.id, neighbours = neighbours } or nil
end

---@param cluster table
---@param statements table[]
---@return sim.Incident?
local function of_statements(cluster, statements)
  local named = lists.filter(statements, function(built) return built.name end)
  local found
  if named[2] then
    found = disagreement.between(lists.map(named, function(built)
      return view_of(cluster, built)
    end), cluster.nodes)
  else
    found = disagreement.at_ends(lists.filter(statements, function(built)
      return built.neighbours
    end))
  end
  found = found or disagreement.of_stars(
    lists.filter(statements, function(built) return built.centre end), cluster.nodes)
  return found and different(named[2] and "the topology" or statements[1].title, found)
end

--- Returns the first mistake in a script's graph code, if any. Call this after the nodes have
--- received their `init` message.
---@param cluster table the simulated cluster (sim.run.cluster)
---@return sim.Incident?
return function(cluster)
  local found = lists.append(lists.map(cluster.graph_files, of_file),
    lists.map(statements_by_graph(cluster), function(statements)
      return of_statements(cluster, statements)
    end))
  return lists.find(found, function(incident)
    return incident.kind == "graph fails" or not declared.of(cluster.world).is_replaced
  end)
end
