--- The graph that --topology names: a built-in one, a Lua file, or a text file.
-- @module sim.graph

local checks = require "hearsay.internal.graph.checks"
local failure = require "sim.base.failure"
local figures = require "sim.graph.figures"
local format = require "sim.base.format"
local graphs = require "hearsay.internal.graph"
local interrupts = require "sim.base.interrupts"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local names = require "hearsay.internal.graph.names"
local sources = require "sim.base.sources"
local topology = require "hearsay.topology"
local topology_names = require "hearsay.topology.names"
local user_code = require "sim.base.user_code"

local graph = {}

local NAMED = 8 -- the maximum number of nodes that a message lists
local parsed = {} -- the graph files, which give a command its nodes and each run its links

---@alias sim.graph.Neighbours hearsay.internal.graph.Neighbours
---@alias sim.graph.Graph hearsay.internal.graph.Graph

--- The names of the built-in graphs, for the help and for completion.
graph.names = lists.append(lists.append({}, topology.names),
  { "random:4", "small-world", "watts-strogatz", "scale-free", "clusters" })

--- Whether a value of --topology names a file. A built-in graph wins over a file of the same name.
--- A spec's table or function counts as a file.
---@param name hearsay.internal.graph.Wanted
---@return boolean
function graph.is_file(name)
  return not graphs.name_of(name)
end

--- Whether a value of --topology names a text file, such as an edge list, and not a Lua file.
---@param name string
---@return boolean
function graph.is_edge_list(name)
  return graph.is_file(name) and not graphs.is_script(name)
end

--- Returns the path of a graph file, without the parameters that may follow a Lua file's name.
---@param name string
---@return string
function graph.path(name)
  return (graphs.split(name))
end

--- Parses the value of --topology for the option parser. It does not read a graph file, since a
--- stored run must open even if that file is gone.
---@param text string
---@return string? name
---@return string? hint
function graph.kind(text)
  local family, parameters, hint = topology_names.read(text)
  if family then
    return parameters and text:lower(), hint
  elseif not graph.is_file(text) or text:find("^[^:]*[./]") or sources.exists(text) then
    return graphs.name_of(text) or text
  end
  hint = kinds.suggest(text, graph.names)
  return nil, hint:find("^expected") and hint .. ", or a file" or hint
end

---@param ids string[]
---@return table<string, integer>
local function places_of(ids)
  local places = {}
  for place, id in ipairs(ids) do
    places[id] = place
  end
  return places
end

--- Converts neighbours by id to adjacency lists by index, with each link in both directions.
---@param neighbours sim.graph.Neighbours
---@param ids string[]
---@return sim.graph.Rows
function graph.rows(neighbours, ids)
  local places, listed = places_of(ids), {}
  for place, id in ipairs(ids) do
    local list, row = neighbours[id], {}
    for i = 1, #list do
      row[i] = places[list[i]]
    end
    listed[place] = row
  end
  return figures.rows(listed)
end

--- Names some nodes: "n3, n4 and 20 more".
---@param places integer[]
---@param ids string[]
---@return string
function graph.listed(places, ids)
  local named = lists.map(places, function(place) return ids[place] end, NAMED)
  return table.concat(named, ", ")
    .. (#places > NAMED and (" and %s more"):format(format.whole(#places - NAMED)) or "")
end

--- The time that one call of a graph file may take. The playground has no Ctrl-C, so it sets a
--- limit. A count of instructions would not do, since one of them can copy a huge string.
---@type number
graph.max_seconds = math.huge

local STEP = 1000 -- instructions between two looks at a running graph file

---@return function
local function new_hook()
  local deadline = os.time() + graph.max_seconds
  return function()
    if interrupts.is_pending() then
      error("interrupted", 2)
    elseif os.time() > deadline then
      error(("over %d seconds; is this loop endless?"):format(graph.max_seconds), 2)
    end
  end
end

-- Calls a function of a graph file with a hook that lets Ctrl-C, or a save under `watch`, interrupt
-- it. The user's code might otherwise loop for ever.
---@param fn function
---@param ... any
---@return any ...
local function call_interruptibly(fn, ...)
  if debug.gethook() then -- the caller already has a hook for interrupts
    return fn(...)
  end
  local _ <close> = setmetatable({}, { __close = function() debug.sethook() end })
  debug.sethook(new_hook(), "", STEP)
  return fn(...)
end

---@param path string
---@return any # the graph as a table, or a function that returns one
local function run_file(path)
  return (call_interruptibly(sources.run, path))
end

---@param make function
---@return function
local function guard(make)
  make = user_code.keep_on_stack(make)
  return function(...) return call_interruptibly(make, ...) end
end

--- Returns the callbacks with which hearsay.internal.graph reads and runs files in the simulator.
--- They record the files for the stored run.
---@param seed integer?
---@param regions? table<string, string>
---@return hearsay.internal.graph.Host
function graph.host(seed, regions)
  return { read = sources.read, run = run_file, guard = guard, seed = seed, regions = regions,
    describe_error = user_code.describe, max_nodes = kinds.MAX_NODES, parsed = parsed }
end

--- Builds a graph. Raises a failure that says what is wrong with a file.
---@param name hearsay.internal.graph.Wanted the value of --topology, or a spec's graph
---@param ids string[]
---@param seed integer
---@param regions? table<string, string> the region of each node
---@return sim.graph.Graph
function graph.build(name, ids, seed, regions)
  local built = graphs.resolve(name, ids, graph.host(seed, regions))
  if type(name) == "string" and graphs.is_script(name) then
    built.notes = { (select(2, checks.both_ways(built.neighbours, ids))) }
  end
  return built
end

--- Estimates the number of links in a built-in graph without building it. Returns nil for a file.
---@param name string
---@param count integer the number of nodes
---@return number?
function graph.link_count(name, count)
  name = name:lower()
  local all, family, parameters = count * (count - 1) / 2, topology_names.read(name)
  if graph.is_file(name) then
    return nil
  elseif name == "total" then
    return all
  elseif name == "hypercube" then
    return count * math.log(count, 2) / 2
  elseif not (family and parameters and family.make) then
    return count * (name == "grid" and 2 or 1)
  elseif family.name == "clusters" then
    local hubs = math.min(parameters[1], count)
    return count * math.min(parameters[2], count / hubs) / 2 + hubs * (hubs - 1) / 2
  end
  return math.min(all, count * parameters[1] / (family.name == "scale-free" and 1 or 2))
end

--- Returns a sentence that names the nodes outside the largest connected component of a graph.
---@param rows sim.graph.Rows
---@param ids string[]
---@return string? # nil if the graph has one part
function graph.why_parted(rows, ids)
  if figures.part_count(rows) == 1 then
    return nil
  end
  local both = {}
  for place, row in ipairs(rows) do
    both[ids[place]] = lists.map(row, function(other) return ids[other] end)
  end
  return checks.why_parted(both, ids)
end

graph.why_apart = checks.why_apart

--- Returns the nodes that a graph file or a table names, in natural order. Raises a failure that
--- names the file if there are too many.
---@param path hearsay.internal.graph.Wanted
---@return string[]? # nil for any other graph, and for an invalid file, which is reported when the
---   graph is built
function graph.nodes_in(path)
  if type(path) == "table" then
    return names.of_table(path)
  elseif type(path) ~= "string" or not graph.is_file(path) then
    return nil
  end
  local ids, why, status = failure.catch(graphs.nodes_in, path, graph.host())
  failure.need(not status, ("%s: %s"):format(path, why), status)
  return ids
end

--- Returns the option, --node-count or --nodes, that makes a run use the nodes of a graph. It is
--- for runs where the user has given neither.
---@param ids string[] the ids in the graph
---@return string name # the option's name
---@return string text # the option's value
function graph.nodes_option(ids)
  for i, id in ipairs(ids) do
    if id ~= "n" .. i - 1 then
      return "nodes", table.concat(ids, ",")
    end
  end
  return "node-count", tostring(#ids)
end

return graph
