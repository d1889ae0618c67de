--- Builds a graph from a name, a table, a function or a file. Scripts, --topology and
--- hearsay.testing all use this module. Each passes a `Host`, which says how to read files.

local checks = require "hearsay.internal.graph.checks"
local expect = require "hearsay.internal.expect"
local failure = require "hearsay.internal.failure"
local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local names = require "hearsay.internal.graph.names"
local topology = require "hearsay.topology"
local topology_names = require "hearsay.topology.names"

---@alias hearsay.internal.graph.Neighbours table<string, string[]> as in the topology message
---@alias hearsay.internal.graph.Wanted string|table|function

---@class hearsay.internal.graph.Graph
---@field neighbours hearsay.internal.graph.Neighbours
---@field latencies sim.graph.Edge[] the links for which the graph's file gives a latency
---@field warning? string what is wrong with the graph as a script's topology
---@field notes? string[] notes for the user on how the graph's file was interpreted
---@field has_only_weights? boolean whether the file gives its links weights, but no latencies

---@class hearsay.internal.graph.Host
---@field read fun(path: string): string?, string? returns a file's text, or nil and an error
---@field run fun(path: string): any runs a Lua file, like dofile
---@field guard? fun(make: function): function wraps the user's function that builds a graph
---@field describe_error? fun(err: any): string the message handler for errors of the user's code
---@field seed? integer the seed for random graphs. The default is 1, so that all nodes build the
---   same graph
---@field regions? table<string, string> the region of each node
---@field max_nodes? integer the number of nodes that a graph file may have
---@field parsed? table<string, hearsay.internal.graph.Parsed> by path; lets the host parse a graph
---   file only once

--- A graph file, and the outcome of parsing it.
---@class hearsay.internal.graph.Parsed
---@field bytes? string
---@field file? hearsay.graph_file.Links
---@field why? string
---@field status? integer

local graph = {
  --- In a cluster of more nodes, the simulator builds and measures a graph once for all nodes.
  LARGE = 300,
}

local DEGREE = 4 -- the degree for topology.random_regular, the same as for the name "random"
local USUAL_ARGUMENTS = 3 -- a graph function gets the ids, random numbers and the regions

--- Splits the name of a graph file into its path and the parameters of a Lua file, as in
--- "./hubs.lua" and ":2".
---@param name string
---@return string path
---@return string suffix empty if there are no parameters
function graph.split(name)
  local path, suffix = name:match("^(.-%.lua)(:[^/]*)$")
  return path or name, suffix or ""
end

--- Whether the name of a graph file is that of a Lua file.
---@param name string
---@return boolean
function graph.is_script(name)
  return graph.split(name):find("%.lua$") ~= nil
end

--- Finds a graph file that a script names, and returns its path, followed by its parameters. Raises
--- a failure if the file cannot be read.
---@param name string
---@param script string the script's path
---@param read_file fun(path: string): string?, string?
---@return string
function graph.find(name, script, read_file)
  local path, suffix = graph.split(name)
  return require("hearsay.internal.script_files").find(path, script, read_file) .. suffix
end

---@param path string
---@param host hearsay.internal.graph.Host
---@return string
local function read(path, host)
  local text, why = host.read(path)
  return failure.need(text, "cannot read it: " .. tostring(why):gsub("^.*: *", ""))
end

---@param made table
---@param ids string[]
---@return hearsay.internal.graph.Graph
local function of_table(made, ids)
  local id_of = names.to_ids(names.of_table(made), ids)
  return { neighbours = checks.cleaned(made, ids, function(name) return id_of[name] end),
    latencies = {} }
end

-- Calls a function that the user wrote. If it raises an error, re-raises that as a failure (see
-- hearsay.internal.failure), which is shown without the library's traceback.
---@param host hearsay.internal.graph.Host
---@param fn function
---@param ... any its arguments
---@return any
local function call(host, fn, ...)
  local has_run, result = xpcall(fn, host.describe_error or tostring, ...)
  failure.need(has_run, result)
  return result
end

---@param make function
---@param ids string[]
---@param host hearsay.internal.graph.Host
---@param ... any the parameters that follow the name of its file
---@return hearsay.internal.graph.Graph
local function of_function(make, ids, host, ...)
  if graph.name_of(make) then -- a file has returned one of ours, which takes other arguments
    return graph.resolve(make, ids, host)
  end
  local random = require("hearsay.topology.random_graphs").stream(host.seed or 1)
  local made = call(host, host.guard and host.guard(make) or make, lists.append({}, ids), random,
    host.regions or {}, ...)
  failure.need(type(made) == "table",
    "expected its function to return a table of id to a list of ids, not " .. type(made))
  return of_table(made, ids)
end

---@param path string
---@param host hearsay.internal.graph.Host
---@return table|function
local function run(path, host)
  read(path, host)
  local made = call(host, host.run, path)
  failure.need(type(made) == "function" or type(made) == "table" and next(made),
    "expected a file that returns function(ids, random), or a table of id to a list of ids")
  return made
end

-- Converts the text after the name of a Lua file, such as ":2:fast", to the values 2 and "fast".
---@param suffix string
---@return any[]
local function parameters_of(suffix)
  local values, booleans = {}, { ["true"] = true, ["false"] = false }
  for text in suffix:gmatch(":([^:]*)") do
    failure.need(text ~= "", "expected a value after each colon, as in mine.lua:2")
    local value = booleans[text] ---@type any
    if value == nil then
      value = tonumber(text) or text
    end
    table.insert(values, value)
  end
  return values
end

-- Builds the graph of a Lua file. A parameter that its function does not take would have no effect,
-- so it is refused.
---@param name string
---@param ids string[]
---@param host hearsay.internal.graph.Host
---@return hearsay.internal.graph.Graph
local function of_script(name, ids, host)
  local path, suffix = graph.split(name)
  local values, made = parameters_of(suffix), run(path, host)
  if values[1] ~= nil then
    local info = type(made) == "function" and not graph.name_of(made) and debug.getinfo(made, "u")
    failure.need(info and (info.isvararg or info.nparams >= USUAL_ARGUMENTS + #values),
      "it does not take that many parameters. They follow the third argument of its function, as "
      .. "in function(ids, random, regions, hubs)")
  end
  if type(made) == "table" then
    return of_table(made, ids)
  end
  return of_function(made, ids, host, table.unpack(values))
end

--- Reads a text file of any format that hearsay.internal.graph_file knows. Raises a failure if it
--- is invalid.
---@param path string
---@param host hearsay.internal.graph.Host
---@return hearsay.graph_file.Links
function graph.parse(path, host)
  local bytes, parsed = read(path, host), host.parsed or {}
  local last = parsed[path] or {}
  if last.bytes ~= bytes then
    local graph_file = require "hearsay.internal.graph_file"
    last.file, last.why, last.status = failure.catch(graph_file.parse, path, bytes, host.max_nodes)
    parsed[path], last.bytes = last, bytes
  end
  return failure.need(last.file, last.why, last.status)
end

-- Maps the ids in a file to those of the cluster. They stay the same if it has them all.
---@param file hearsay.graph_file.Links
---@param ids string[]
---@return table<string, string>
local function ids_for(file, ids)
  local id_of, same = {}, names.to_ids({}, ids)
  local is_same = not lists.find(file.nodes, function(node) return not same[node.id] end)
  local by_name = is_same and same or names.to_ids(lists.map(names.of_file(file), function(id)
    return file.by_id[id].name
  end), ids)
  for _, node in ipairs(file.nodes) do
    id_of[node.id] = by_name[node.name] or by_name[node.id]
    if not id_of[node.id] then
      require("hearsay.internal.graph_file.refuse")(node.place,
        checks.unknown(node.name, ids):gsub("%%", "%%%%")
        .. names.size_hint("--node-count and --nodes"))
    end
  end
  return id_of
end

---@param file hearsay.graph_file.Links
---@param ids string[]
---@return hearsay.internal.graph.Graph
local function of_file(file, ids)
  local id_of, node_of, neighbours = ids_for(file, ids), {}, {}
  for _, node in ipairs(file.nodes) do
    node_of[id_of[node.id]] = node
  end
  for _, id in ipairs(ids) do
    neighbours[id] = json.array()
  end
  for _, id in ipairs(ids) do -- each list thus gets the order of the ids
    for other in pairs(node_of[id] and node_of[id].linked or {}) do
      table.insert(neighbours[id_of[other.id]], id)
    end
  end
  local latencies = file.latencies.edges
  if lists.find(file.nodes, function(node) return id_of[node.id] ~= node.id end) then
    latencies = lists.map(latencies, function(edge)
      return { from = id_of[edge.from], to = id_of[edge.to], latency = edge.latency }
    end)
  end
  return { neighbours = neighbours, latencies = latencies,
    notes = lists.append({ file.form }, { file.latencies:note() }),
    has_only_weights = file.latencies:has_only_weights() }
end

--- Returns the lower-case name of a built-in graph, given its name or its function in
--- hearsay.topology. Returns nil for any other graph.
---@param wanted any
---@return string?
function graph.name_of(wanted)
  if type(wanted) == "string" then
    local name = wanted:lower()
    return (lists.contains(topology.names, name) or topology_names.read(name)) and name or nil
  elseif wanted == topology.random_regular then
    return "random:" .. DEGREE
  end
  for _, name in ipairs(topology.names) do
    if wanted ~= nil and topology[name] == wanted then
      return name
    end
  end
  return nil
end

--- Builds a graph. A built-in name takes precedence over a file of that name. Raises a failure if
--- the graph is invalid.
---@param wanted hearsay.internal.graph.Wanted
---@param ids string[]
---@param host hearsay.internal.graph.Host
---@return hearsay.internal.graph.Graph
function graph.resolve(wanted, ids, host)
  local name = graph.name_of(wanted)
  if name then
    local seed = not lists.contains(topology.names, name) and host.seed or nil
    return { neighbours = topology.build(name, ids, seed), latencies = {} }
  elseif type(wanted) == "table" then
    return of_table(wanted, ids)
  elseif type(wanted) == "function" then
    return of_function(wanted, ids, host)
  elseif graph.is_script(wanted) then
    return of_script(wanted, ids, host)
  end
  return of_file(graph.parse(wanted, host), ids)
end

--- Builds the graph that a script has chosen, and makes every link two-way, because policies send
--- acknowledgements back over it. Raises a failure if the graph is invalid.
---@param wanted hearsay.internal.graph.Wanted
---@param ids string[]
---@param host hearsay.internal.graph.Host
---@return hearsay.internal.graph.Graph
---@return string? warning reports disconnected parts and one-way links
---@return string? why_parted reports only the disconnected parts
function graph.for_script(wanted, ids, host)
  local built = graph.resolve(wanted, ids, host)
  if graph.name_of(wanted) then
    return built
  end
  local both, one_way = checks.both_ways(built.neighbours, ids)
  local why_parted = checks.why_parted(both, ids)
  local warnings = { why_parted }
  if one_way then
    table.insert(warnings, one_way .. "; they count in both directions")
  end
  built.neighbours = both
  return built, warnings[1] and table.concat(warnings, "; "), why_parted
end

--- Returns the nodes that a file names, in natural order (n9 before n10). A Lua file that returns a
--- function names none. Raises a failure if the file is invalid.
---@param path string
---@param host hearsay.internal.graph.Host
---@return string[]
function graph.nodes_in(path, host)
  if graph.is_script(path) then
    local made = run((graph.split(path)), host)
    return type(made) == "table" and names.of_table(made) or {}
  end
  return names.of_file(graph.parse(path, host))
end

--- Returns the centre of a graph that is a star, or nil for any other shape. With two nodes, the
--- first is the centre.
---@param neighbours table<string, any> the graph, which may come unchecked from a topology message
---@param ids string[]
---@return string?
function graph.centre(neighbours, ids)
  local function row(id)
    return type(neighbours[id]) == "table" and neighbours[id] or {}
  end
  local centre = #row(ids[1]) == #ids - 1 and ids[1] or row(ids[1])[1]
  if not centre or #row(centre) ~= #ids - 1 or not lists.contains(ids, centre) then
    return nil
  end
  for _, id in ipairs(ids) do
    if id ~= centre and (#row(id) ~= 1 or row(id)[1] ~= centre) then
      return nil
    end
  end
  return centre
end

--- Estimates the graph's diameter in hops, with two breadth-first searches. The estimate is exact
--- on a tree, and at least half of the diameter on any connected graph.
---@param neighbours hearsay.internal.graph.Neighbours
---@param ids string[]
---@param from string where the first search begins
---@return integer hops at least 1
function graph.hops(neighbours, ids, from)
  local farthest, max = from, 1
  for _ = 1, expect.is_list(neighbours[from]) and 2 or 0 do
    local lengths = topology.path_lengths(neighbours, farthest)
    for _, id in ipairs(ids) do
      if expect.is_list(neighbours[id]) and (lengths[id] or 0) >= max then
        farthest, max = id, lengths[id]
      end
    end
  end
  return max
end

--- Returns what a policy needs to know about a graph, besides a node's neighbours. In a large
--- cluster the result is the same for all nodes, so that the simulator can compute it once.
---@param neighbours hearsay.internal.graph.Neighbours
---@param ids string[]
---@param id string where the estimate of the hops begins, unless the cluster is large
---@return {hops: integer, centre: string?}
function graph.shape(neighbours, ids, id)
  return { hops = graph.hops(neighbours, ids, #ids > graph.LARGE and ids[1] or id),
    centre = graph.centre(neighbours, ids) }
end

return graph
