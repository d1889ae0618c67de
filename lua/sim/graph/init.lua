--- The graph that --topology names: a built-in one, a Lua file, or a text file.
-- @module sim.graph

local failure = require "sim.base.failure"
local figures = require "sim.graph.figures"
local file = require "hearsay.graph_file"
local format = require "sim.base.format"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local random_graphs = require "hearsay.random_graphs"
local sorted = require "hearsay.sorted"
local sources = require "sim.base.sources"
local topology = require "hearsay.topology"
local topology_names = require "hearsay.topology_names"

local graph = {}

local numbered = file.id_of

local NAMED = 8 -- nodes that a message lists

---@alias sim.graph.Neighbours table<string, string[]>

---@class sim.graph.Graph
---@field neighbours sim.graph.Neighbours as in Maelstrom's topology message
---@field latencies sim.graph.Edge[] the links that have a latency of their own
---@field notes? string[] how its file was read

--- The names of the built-in graphs, for the help and for completion.
graph.names = lists.append(lists.append({}, topology.names),
  { "random:4", "small-world", "watts-strogatz", "scale-free", "clusters" })

--- Whether a topology is a file. A built-in name comes before a file of that name.
---@param name string
---@return boolean
function graph.is_file(name)
  return not lists.contains(topology.names, name) and not topology_names.read(name)
end

--- Whether a topology is an edge list, or another text file of hearsay.graph_file.
---@param name string
---@return boolean
function graph.is_edge_list(name)
  return graph.is_file(name) and not name:find("%.lua$")
end

--- The kind of --topology, see sim.base.kinds. It reads no file, since a stored run needs none.
---@param text string
---@return string? name
---@return string? hint
function graph.kind(text)
  local family, parameters, hint = topology_names.read(text)
  if family then
    return parameters and text, hint
  elseif not graph.is_file(text) or text:find("^[^:]*[./]") or sources.exists(text) then
    return text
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

--- The neighbours by their places, with each link in both directions.
---@param neighbours sim.graph.Neighbours
---@param ids string[]
---@return sim.graph.Rows
function graph.rows(neighbours, ids)
  local places, links = places_of(ids), {}
  for place, id in ipairs(ids) do
    for _, neighbour in ipairs(neighbours[id]) do
      links[#links + 1] = { place, places[neighbour] }
    end
  end
  return figures.rows(#ids, links)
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

---@param name any
---@param ids string[]
---@return string
local function unknown(name, ids)
  return ("there is no node %s; the nodes are %s"):format(format.cut(tostring(name), 40),
    #ids > NAMED and ids[1] .. " to " .. ids[#ids] or table.concat(ids, ", "))
end

---@param path string
---@return string
local function read(path)
  local text, why = sources.read(path)
  return failure.need(text, "cannot read it: " .. tostring(why):match("[^: ][^:]*$"))
end

---@param path string
---@param ids string[]
---@return sim.graph.Graph
local function from_edges(path, ids)
  local places, links, latencies = places_of(ids), {}, {}
  local function place_of(name)
    return places[name] or places[numbered(name)]
  end
  local function need_place(name, line)
    return place_of(name) or failure.raise(("line %d: %s (see --node-count and --nodes)")
      :format(line, unknown(name, ids)))
  end
  local found = file.parse(read(path), function(name) return place_of(name) ~= nil end)
  for _, node in ipairs(found.nodes) do
    need_place(node.name, node.line)
  end
  for _, edge in ipairs(found.edges) do
    local link = { need_place(edge.from, edge.line), need_place(edge.to, edge.line) }
    links[#links + 1], edge.from, edge.to = link, ids[link[1]], ids[link[2]]
    if edge.latency then
      latencies[#latencies + 1] = edge
    end
  end
  local neighbours = {}
  for place, row in ipairs(figures.rows(#ids, links)) do
    neighbours[ids[place]] = lists.map(row, function(other) return ids[other] end)
  end
  return { neighbours = neighbours, latencies = latencies, notes = found.notes }
end

-- Checks what a Lua file has made. Returns it with a list for each node, without loops and doubles.
---@param made any
---@param ids string[]
---@return sim.graph.Neighbours
local function checked(made, ids)
  failure.need(type(made) == "table",
    "expected its function to return a table of id to a list of ids, not " .. type(made))
  local places, neighbours, strangers = places_of(ids), {}, {}
  for key in pairs(made) do
    strangers[tostring(key)] = not places[key] or nil
  end
  failure.need(not next(strangers), unknown(sorted.keys(strangers)[1], ids))
  for _, id in ipairs(ids) do
    local list, is_there = made[id] or {}, { [id] = true }
    failure.need(type(list) == "table" and (list[1] ~= nil or next(list) == nil),
      ("expected the neighbours of %s to be a list of ids"):format(id))
    neighbours[id] = json.array()
    for _, neighbour in ipairs(list) do
      if not places[neighbour] then
        failure.raise(("a neighbour of %s: %s"):format(id, unknown(neighbour, ids)))
      elseif not is_there[neighbour] then
        is_there[neighbour] = true
        table.insert(neighbours[id], neighbour)
      end
    end
  end
  return neighbours
end

---@param path string
---@param ids string[]
---@param seed integer
---@param regions table<string, string>
---@return sim.graph.Graph
local function from_lua(path, ids, seed, regions)
  read(path)
  local ok, make = pcall(sources.run, path)
  failure.need(ok, tostring(make))
  failure.need(type(make) == "function",
    "expected a file that returns function(ids, random), not a " .. type(make))
  local has_run, made = pcall(make, lists.append({}, ids), random_graphs.stream(seed), regions)
  failure.need(has_run, tostring(made))
  return { neighbours = checked(made, ids), latencies = {} }
end

--- Builds a graph. Raises a failure that says what is wrong with a file.
---@param name string the value of --topology
---@param ids string[]
---@param seed integer
---@param regions? table<string, string> the region of each node
---@return sim.graph.Graph
function graph.build(name, ids, seed, regions)
  if name:find("%.lua$") then
    return from_lua(name, ids, seed, regions or {})
  elseif graph.is_file(name) then
    return from_edges(name, ids)
  elseif lists.contains(topology.names, name) then
    return { neighbours = topology.build(name, ids), latencies = {} }
  end
  return { neighbours = topology.build(name, ids, seed), latencies = {} }
end

--- About how many links a built-in graph has, without building it; nil for a file.
---@param name string
---@param count integer of nodes
---@return number?
function graph.link_count(name, count)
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

--- Names the nodes that are apart from the largest part of a graph.
---@param rows sim.graph.Rows
---@param ids string[]
---@return string? # nil if the graph has one part
function graph.why_parted(rows, ids)
  local parts = figures.parts(rows)
  return parts[2] and ("the graph is not connected: it has %d parts, and no path leads from %s to "
    .. "%s"):format(#parts, ids[parts[1][1]], graph.listed(parts[2], ids))
end

--- Says which nodes a value could not reach or leave. A Lua file may have links in one direction.
---@param neighbours sim.graph.Neighbours
---@param ids string[]
---@return string? # nil if the graph is connected
function graph.why_apart(neighbours, ids)
  local why = graph.why_parted(graph.rows(neighbours, ids), ids)
  if why then
    return why
  end
  local backwards = {}
  for _, id in ipairs(ids) do
    backwards[id] = backwards[id] or {}
    for _, neighbour in ipairs(neighbours[id]) do
      lists.add(backwards, neighbour, id)
    end
  end
  local from = topology.path_lengths(neighbours, ids[1])
  local to = topology.path_lengths(backwards, ids[1])
  for _, id in ipairs(ids) do
    if not (from[id] and to[id]) then
      return ("the graph is not connected: no path leads from %s to %s. List each link at both "
        .. "of its ends"):format(from[id] and id or ids[1], from[id] and ids[1] or id)
    end
  end
  return nil
end

--- The nodes that an edge list names, in natural order. Raises a failure if it is malformed.
---@param path string
---@return string[]
function graph.nodes_in(path)
  local ids, is_there = {}, {}
  local function is_numbered(name)
    return numbered(name):find("^n%d+$") ~= nil
  end
  local found = file.parse(read(path), is_numbered)
  local names = lists.map(found.nodes, function(node) return node.name end)
  for _, edge in ipairs(found.edges) do
    lists.append(names, { edge.from, edge.to })
  end
  for _, id in ipairs(lists.map(names, numbered)) do
    if not is_there[id] then
      is_there[id], ids[#ids + 1] = true, id
    end
  end
  table.sort(ids, function(a, b)
    local stem_a, stem_b = a:match("^%D*"), b:match("^%D*")
    return stem_a < stem_b or stem_a == stem_b and lists.by_number(a, b)
  end)
  return ids
end

--- The option that gives a run the nodes of an edge list, for when the user named none: if they
--- are numbered without a gap, or have names of their own. Otherwise the default stays, so that a
--- mistyped id is reported.
---@param path string
---@param default string[] the default ids
---@return string name of the option
---@return string text of its value
function graph.nodes_option(path, default)
  local ids, is_counted, has_default = failure.catch(graph.nodes_in, path) or default, true, false
  for i, id in ipairs(ids) do
    is_counted = is_counted and id == "n" .. i - 1
    has_default = has_default or id:find("^n%d+$") ~= nil
  end
  local is_from_one = ids[1] == "n1" and ids[#ids] == "n" .. #ids and #ids >= #default
  if is_counted then
    return "node-count", tostring(#ids)
  end
  return "nodes", table.concat((is_from_one or not has_default) and ids or default, ",")
end

return graph
