--- Reads a graph file as a network, such as a matrix of the round trips between data centres. The
--- file's nodes are the regions. Two regions without a link get the latency of the shortest route.

local failure = require "sim.base.failure"
local graph = require "sim.graph"
local graphs = require "hearsay.internal.graph"
local lists = require "sim.base.lists"

local MAX_REGIONS = 1000

-- The results by parsed file, since each run of a search reads its network.
---@type table<hearsay.graph_file.Links, table>
local known = setmetatable({}, { __mode = "k" })

-- Returns the latencies of the links, by the positions of their ends. A link has its latency both
-- ways, unless the other way has its own.
---@param file hearsay.graph_file.Links
---@return table<integer, number>[]
local function links_of(file)
  local places, links = {}, {}
  for place, node in ipairs(file.nodes) do
    places[node.id], links[place] = place, {}
  end
  local edges = lists.append(file.latencies:of_loops(), file.latencies.edges)
  for _, edge in ipairs(edges) do
    links[places[edge.to]][places[edge.from]] = edge.latency
  end
  for _, edge in ipairs(edges) do
    links[places[edge.from]][places[edge.to]] = edge.latency
  end
  for place, node in ipairs(file.nodes) do
    local other = lists.find(file.nodes, function(one)
      return node.linked[one] and not links[place][places[one.id]]
    end)
    if other then
      failure.raise(('the link from %s to %s has no latency; give each link a field "latency"')
        :format(node.name, other.name))
    end
  end
  return links
end

-- Returns the latency of the shortest route from one region to each that it can reach (Dijkstra).
---@param links table<integer, number>[]
---@param from integer
---@return table<integer, number>
local function shortest_routes(links, from)
  local final, open = {}, { [from] = 0 }
  while next(open) do
    local nearest, min = from, math.huge
    for place, ms in pairs(open) do
      if ms < min then
        nearest, min = place, ms
      end
    end
    final[nearest], open[nearest] = min, nil
    for place, ms in pairs(links[nearest]) do
      if not final[place] then
        open[place] = math.min(open[place] or math.huge, min + ms)
      end
    end
  end
  return final
end

---@param file hearsay.graph_file.Links
---@return number[][]
local function matrix_of(file)
  local links, matrix = links_of(file), {}
  for a, from in ipairs(file.nodes) do
    local row, routes = {}, nil
    for b, to in ipairs(file.nodes) do
      row[b] = links[a][b] or a == b and 0 or nil
      if not row[b] then
        routes = routes or shortest_routes(links, a)
        row[b] = routes[b] or failure.raise(("no route leads from %s to %s"):format(from.name,
          to.name))
      end
    end
    matrix[a] = row
  end
  return matrix
end

--- Returns the fields of the network in a graph file. Raises a failure if the file is invalid.
---@param path string
---@return {regions: string[], latency: number[][]}
return function(path)
  local file = graphs.parse(path, graph.host())
  failure.need(#file.nodes <= MAX_REGIONS, "it has more than 1,000 regions")
  known[file] = known[file] or { latency = matrix_of(file),
    -- These signs have a meaning where --faults and --mix name a region.
    regions = lists.map(file.nodes, function(node) return (node.name:gsub("[ +:@%%]+", " ")) end) }
  return known[file]
end
