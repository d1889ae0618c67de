--- Collects the graphs that scripts say they use (see hearsay.gossip.graph). A simulated node
--- cannot read real files, so the simulator reads a graph file for it, and sends it its neighbours
--- in `init`.

local checks = require "hearsay.internal.graph.checks"
local failure = require "sim.base.failure"
local graph = require "sim.graph"
local graphs = require "hearsay.internal.graph"
local lists = require "sim.base.lists"
local rehearse = require "sim.graph.rehearsal"
local sources = require "sim.base.sources"

---@class sim.graph.Declared
---@field name string? the name of a built-in graph
---@field nodes string[]? the nodes that the script's graph names, if that graph is a table
---@field files {name: string, script: string, node: string}[]
---@field policy_files string[] the paths of the user's own policies
---@field is_own boolean? true if a script chooses its own graph, and ignores the topology message
---@field is_function boolean? true if a function in a script builds its graph
---@field is_replaced boolean? true if a message handler has replaced the chosen neighbours
---@field policy sim.graph.Policy? the policy of hearsay.gossip that the script uses

---@class sim.graph.NamedFile
---@field name string the file's name as it is written in the script
---@field path string? where it was found; nil if it cannot be read

--- The graph that a script chooses, as far as its main part shows. See sim.program.script_graph.
---@class sim.graph.OfScript
---@field declared sim.graph.Declared
---@field nodes string[]? the nodes that its graph names, if that graph is a table
---@field file sim.graph.NamedFile? its first graph file
---@field paths string[] all its graph files, and the user's policies and modules that it has loaded

---@class sim.graph.Policy
---@field name string the policy in use
---@field asked string? the policy that the script names, if the graph needed a different policy
---@field unused string[]? the script's options that this policy ignores
---@field caveat string? the reason why this policy may lose values by design, if it may

---@class sim.graph.ScriptFile
---@field name string the file's name as it is written in the script
---@field path string where it was found
---@field graph hearsay.internal.graph.Graph
---@field parts table<string, hearsay.gossip.graph.Part> what each node is told about the graph, by
---   id
---@field rehearsal sim.graph.Rehearsal

local declared = {}

--- Returns the facts of one kind, oldest first, as world:declarations does.
---@alias sim.graph.FactsOf fun(kind: string): table[]

---@param facts_of sim.graph.FactsOf
---@param kind string
---@param field string
---@return any[] # that field of each fact of the kind
local function values_of(facts_of, kind, field)
  return lists.map(facts_of(kind), function(fact) return fact[field] end)
end

---@param facts_of sim.graph.FactsOf
---@return sim.graph.Policy?
local function policy_of(facts_of)
  local name = values_of(facts_of, "policy", "name")[1]
  if not name then
    return nil
  end
  local other = not facts_of("topology centre")[1]
    and values_of(facts_of, "policy without a star", "name")[1]
  local unused = values_of(facts_of, "unused option", "name")
  return { name = other or name, asked = other and name or nil, unused = unused[1] and unused,
    caveat = values_of(facts_of, "policy caveat", "text")[1] }
end

--- Returns the graphs and the gossip policy that some facts declare.
---@param facts_of sim.graph.FactsOf
---@return sim.graph.Declared
function declared.read(facts_of)
  return {
    name = values_of(facts_of, "topology", "name")[1],
    nodes = values_of(facts_of, "topology table", "ids")[1],
    files = lists.map(facts_of("topology file"), function(fact)
      return { name = fact.name, script = fact.script, node = fact.node }
    end),
    policy_files = values_of(facts_of, "policy file", "path"),
    is_own = facts_of("own topology")[1] ~= nil,
    is_function = facts_of("topology function")[1] ~= nil,
    is_replaced = facts_of("topology replaced")[1] ~= nil,
    policy = policy_of(facts_of),
  }
end

--- Returns the graphs and the gossip policy that the scripts of a world say they use.
---@param world table
---@return sim.graph.Declared
function declared.of(world)
  return declared.read(function(kind) return world:declarations(kind) end)
end

--- Whether a script does not use the graph that it has chosen: a handler has set other neighbours,
--- or its policy ignores the graph.
---@param found sim.graph.Declared
---@return boolean?
function declared.is_set_aside(found)
  return found.is_replaced or found.policy and lists.contains(found.policy.unused or {}, "topology")
end

--- Returns the neighbours that each node has computed for itself, if its script gives the graph as
--- a table or a function. If a script builds several graphs, this uses the first.
---@param world table
---@return sim.graph.Neighbours? # nil if no node has stated any
function declared.neighbours(world)
  local neighbours = {}
  for _, built in ipairs(world:declarations("built graph")) do
    if built.number == 1 and built.neighbours then
      neighbours[built.node] = built.neighbours
    end
  end
  return next(neighbours) and neighbours or nil
end

--- Returns how many graphs a script has built, on the node that has built the most.
---@param world table
---@return integer
function declared.graph_count(world)
  local count = 0
  for _, built in ipairs(world:declarations("built graph")) do
    count = math.max(count, built.number)
  end
  return count
end

---@param builds {neighbours: sim.graph.Neighbours, warning: string?}[] one build for each node; if
---   there are fewer, all nodes use the first
---@param ids string[]
---@return table<string, hearsay.gossip.graph.Part>
local function parts_of(builds, ids)
  local parts, shapes = {}, {}
  for place, id in ipairs(ids) do
    local build = builds[#builds == #ids and place or 1]
    local shape = shapes[build] or graphs.shape(build.neighbours, ids, ids[1])
    shapes[build] = shape
    parts[id] = { neighbours = build.neighbours[id], hops = shape.hops, centre = shape.centre,
      warning = build.warning }
  end
  return parts
end

-- Builds the graph from a script's graph file. The simulator builds it first, which saves the file
-- for the stored run. Then it is built as each real node would build it. If those results differ
-- from the simulator's, the simulated nodes get them instead.
---@param file {name: string, script: string, node: string?, command: string[]?} `command` is that
---   of a process
---@param cluster table
---@param regions? table<string, string>
---@return sim.graph.ScriptFile
local function read_file(file, cluster, regions)
  local path, ids = graphs.find(file.name, file.script, sources.read), cluster.nodes
  local own, why = failure.catch(function()
    local built, warning = graphs.for_script(path, ids, graph.host(nil, regions))
    built.warning = warning
    return built
  end)
  local rehearsal = rehearse({ path = path, ids = ids, regions = regions,
    command = { file.script, table.unpack(file.command or cluster:command_of(file.node), 2) },
    limits = cluster.opts.limits }, own and own.neighbours)
  local builds = rehearsal.builds or { own }
  local first_stands_for_all = builds[1] and not rehearsal.disagreement
  failure.need(own or #builds == #ids or first_stands_for_all, why)
  local parts, neighbours = parts_of(builds, ids), {}
  for id, part in pairs(parts) do
    neighbours[id] = part.neighbours
  end
  if rehearsal.disagreement then
    neighbours = checks.both_ways(neighbours, ids)
  end
  return { name = file.name, path = path, parts = parts, rehearsal = rehearsal,
    graph = { neighbours = neighbours, latencies = own and own.latencies or {},
      has_only_weights = own and own.has_only_weights } }
end

--- Reads the graph files of the scripts. Raises a failure that names a bad one. A process has not
--- started yet, so the cluster's options list the files of the scripts that run as processes.
---@param cluster table see sim.run.cluster
---@param regions? table<string, string>
---@return sim.graph.ScriptFile[]
function declared.read_files(cluster, regions)
  local files = lists.filter(declared.of(cluster.world).files, function(file)
    return cluster.is_script(file.node)
  end)
  for _, file in ipairs(cluster.opts.files_of_processes or {}) do
    if not lists.find(files, function(other) return other.name == file.name end) then
      table.insert(files, file)
    end
  end
  return lists.map(files, function(file)
    local read, why = failure.catch(read_file, file, cluster, regions)
    if not read and file.command and graphs.is_script(file.name) then
      return nil -- the file may need a C module, so the process decides whether it works
    end
    return failure.need(read, ("topology %s: %s"):format(file.name, why))
  end)
end

--- Builds the scripts' built-in graph once, if the cluster is large. Otherwise the work of each
--- node would grow with the size of the cluster. A node finds its part of `total` without that.
---@param cluster table see sim.run.cluster
---@return {name: string, parts: table<string, hearsay.gossip.graph.Part>}?
function declared.built_in(cluster)
  local name = cluster.is_large and declared.of(cluster.world).name
  if not name or name == "total" then
    return nil
  end
  local built = graphs.for_script(name, cluster.nodes, graph.host())
  return { name = name, parts = parts_of({ built }, cluster.nodes) }
end

--- Returns the field `shape` of the topology message, if the cluster is large and its scripts
--- would each measure the graph of that message.
---@param cluster table see sim.run.cluster
---@param neighbours fun(): sim.graph.Neighbours returns that graph
---@param is_total boolean
---@return {hops: integer, centre: string?}?
function declared.given_shape(cluster, neighbours, is_total)
  local found = cluster.is_large and declared.of(cluster.world)
  if not found or found.is_own or not (found.policy and found.policy.asked) then
    return nil
  end
  return is_total and { hops = 1 } or graphs.shape(neighbours(), cluster.nodes, cluster.nodes[1])
end

--- Returns the field `graphs` of a node's init message: the node's part of each graph.
---@param files {name: string, parts: table<string, hearsay.gossip.graph.Part>}[]
---@param id string
---@return table<string, hearsay.gossip.graph.Part>
function declared.parts(files, id)
  local parts = {}
  for _, file in ipairs(files) do
    parts[file.name] = file.parts[id]
  end
  return parts
end

return declared
