--- Computes the statistics of a graph: degrees, distances, clustering and cut vertices. Nodes are
--- identified by their index, from 1. Links are undirected. The algorithms are in
--- core/sim/bind/graph_figures.c.
-- @module sim.graph.figures

local core = require "hearsay.graph_figures"
local random_graphs = require "hearsay.topology.random_graphs"

local EXACT_NODES = 10000 -- a search from every node costs the square of the size of its part
local SAMPLE = 256

local figures = {}

---@alias sim.graph.Rows integer[][] the neighbours of each node, in ascending order

--- Makes adjacency lists that have each link at both ends. It drops self-loops and duplicate links.
---@param listed integer[][] for each node, any of its neighbours in any order
---@return sim.graph.Rows
function figures.rows(listed)
  return core.rows(listed)
end

--- Returns each link once, as a pair of node indices with the lower index first.
---@param rows sim.graph.Rows
---@return integer[][]
function figures.links(rows)
  local links = {}
  for a, row in ipairs(rows) do
    for _, b in ipairs(row) do
      if a < b then
        links[#links + 1] = { a, b }
      end
    end
  end
  return links
end

--- Returns the number of links.
---@param rows sim.graph.Rows
---@return integer
function figures.link_count(rows)
  local ends = 0
  for _, row in ipairs(rows) do
    ends = ends + #row
  end
  return ends // 2
end

--- Returns the number of connected parts.
---@param rows sim.graph.Rows
---@return integer
function figures.part_count(rows)
  local _, count = core.connectivity(rows)
  return count
end

-- Returns the number of nodes in the largest connected part.
---@param rows sim.graph.Rows
---@return integer
local function largest_part(rows)
  local is_reached, largest = {}, 0
  for start = 1, #rows do
    local part = is_reached[start] and {} or { start }
    is_reached[start] = true
    for _, node in ipairs(part) do
      for _, other in ipairs(rows[node]) do
        if not is_reached[other] then
          is_reached[other], part[#part + 1] = true, other
        end
      end
    end
    largest = math.max(largest, #part)
  end
  return largest
end

--- Returns from how many nodes `distances` searches. If that is not all of them, the mean distance
--- is an estimate, and the diameter is a lower bound.
---@param rows sim.graph.Rows
---@return integer
function figures.source_count(rows)
  return (#rows <= EXACT_NODES or largest_part(rows) <= EXACT_NODES) and #rows or SAMPLE
end

--- Returns the longest and the mean distance, in hops, over all pairs of connected nodes.
---@param rows sim.graph.Rows
---@param tick? fun(done: integer) is called periodically with the number of nodes done. It may
---   raise an error to stop the computation
---@return integer diameter
---@return number mean
function figures.distances(rows, tick)
  -- Divide the nodes into equal ranges, and draw one source from each.
  local count, random, sources = figures.source_count(rows), random_graphs.stream(1), {}
  for i = 1, count do
    local before = (i - 1) * #rows // count
    sources[i] = before + random(i * #rows // count - before)
  end
  local function report(done)
    return tick and tick(done * #rows // count)
  end
  local diameter, mean, farthest = core.distances(rows, report, sources)
  if count < #rows then -- one more search, from the rim, makes the diameter of a tree exact
    diameter = core.distances(rows, nil, { farthest })
  end
  return diameter, mean
end

--- Returns the average clustering coefficient: the share of a node's pairs of neighbours that are
--- linked, averaged over all nodes.
---@param rows sim.graph.Rows
---@param tick? fun(done: integer) a progress callback, as for `distances`
---@return number
function figures.clustering(rows, tick)
  return core.clustering(rows, tick)
end

--- Returns the cut vertices in ascending order: the nodes whose loss splits their component.
---@param rows sim.graph.Rows
---@return integer[]
function figures.cut_nodes(rows)
  return (core.connectivity(rows))
end

--- The min, mean and max number of neighbours.
---@param rows sim.graph.Rows
---@return { min: integer, mean: number, max: integer }
function figures.degree(rows)
  local min, sum, max = math.maxinteger, 0, 0
  for _, row in ipairs(rows) do
    min, sum, max = math.min(min, #row), sum + #row, math.max(max, #row)
  end
  return { min = min, mean = sum / #rows, max = max }
end

return figures
