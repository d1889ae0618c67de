--- Computes the statistics of a graph: degrees, distances, clustering and cut vertices. Nodes are
--- identified by their index, from 1. Links are undirected.
-- @module sim.graph.figures

local figures = {}

---@alias sim.graph.Rows integer[][] the neighbours of each node

--- Makes adjacency lists from pairs of node indices. It drops self-loops and duplicate links.
---@param count integer the number of nodes
---@param links integer[][]
---@return sim.graph.Rows
function figures.rows(count, links)
  local rows, is_there = {}, {}
  for i = 1, count do
    rows[i] = {}
  end
  for _, link in ipairs(links) do
    local a, b = math.min(link[1], link[2]), math.max(link[1], link[2])
    if a ~= b and not is_there[a * count + b] then
      is_there[a * count + b] = true
      table.insert(rows[a], b)
      table.insert(rows[b], a)
    end
  end
  for _, row in ipairs(rows) do
    table.sort(row)
  end
  return rows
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

--- The connected parts, the largest first.
---@param rows sim.graph.Rows
---@return integer[][]
function figures.parts(rows)
  local parts, is_seen = {}, {}
  for first = 1, #rows do
    if not is_seen[first] then
      local part = { first }
      is_seen[first] = true
      for _, node in ipairs(part) do
        for _, neighbour in ipairs(rows[node]) do
          if not is_seen[neighbour] then
            is_seen[neighbour], part[#part + 1] = true, neighbour
          end
        end
      end
      table.sort(part)
      parts[#parts + 1] = part
    end
  end
  table.sort(parts, function(a, b) return #a > #b or #a == #b and a[1] < b[1] end)
  return parts
end

---@param bits integer
---@return integer
local function count_bits(bits)
  bits = bits - (bits >> 1 & 0x5555555555555555)
  bits = (bits & 0x3333333333333333) + (bits >> 2 & 0x3333333333333333)
  return (bits + (bits >> 4) & 0x0f0f0f0f0f0f0f0f) * 0x0101010101010101 >> 56
end

-- Runs a breadth-first search from each of up to 64 nodes, starting at index `first`. The searches
-- run together, each as one bit of an integer.
---@param rows sim.graph.Rows
---@param first integer
---@param pairs_at integer[] counts the pairs of nodes at each distance; the search adds to it
---@param tick? fun(done: integer) is called periodically, since a search can take long
local function search(rows, first, pairs_at, tick)
  local reached, fresh = {}, {}
  for node = 1, #rows do
    reached[node] = 0
  end
  for node = first, math.min(#rows, first + 63) do
    reached[node] = 1 << node - first
    fresh[node] = reached[node]
  end
  for distance = 1, #rows do
    if tick and distance % 256 == 1 then
      tick(first - 1)
    end
    local found, count = {}, 0
    for node, bits in pairs(fresh) do -- the order does not change the sums
      local row = rows[node]
      for i = 1, #row do
        local neighbour = row[i]
        local new = bits & ~reached[neighbour]
        if new ~= 0 then
          reached[neighbour], found[neighbour] = reached[neighbour] | new,
            (found[neighbour] or 0) | new
        end
      end
    end
    for _, bits in pairs(found) do
      count = count + count_bits(bits)
    end
    if count == 0 then
      return
    end
    pairs_at[distance], fresh = (pairs_at[distance] or 0) + count, found
  end
end

--- Returns the longest and the mean distance, in hops, over all pairs of connected nodes.
---@param rows sim.graph.Rows
---@param tick? fun(done: integer) is called periodically with the number of nodes done
---@return integer diameter
---@return number mean
function figures.distances(rows, tick)
  local pairs_at, sum, count = {}, 0, 0
  for first = 1, #rows, 64 do
    search(rows, first, pairs_at, tick)
  end
  for distance, found in ipairs(pairs_at) do
    sum, count = sum + distance * found, count + found
  end
  return #pairs_at, count > 0 and sum / count or 0
end

--- Returns the average clustering coefficient: the share of a node's pairs of neighbours that are
--- linked, averaged over all nodes.
---@param rows sim.graph.Rows
---@param tick? fun(done: integer) a progress callback, which gets the number of nodes done
---@return number
function figures.clustering(rows, tick)
  local sum, neighbour_of = 0, {}
  for node, row in ipairs(rows) do
    if tick and (#row > 64 or node % 64 == 1) then
      tick(node - 1)
    end
    local ends = 0
    for _, neighbour in ipairs(row) do
      neighbour_of[neighbour] = node
    end
    for _, neighbour in ipairs(#row > 1 and row or {}) do
      for _, other in ipairs(rows[neighbour]) do
        ends = ends + (neighbour_of[other] == node and 1 or 0)
      end
    end
    sum = sum + ends / math.max(1, #row * (#row - 1))
  end
  return sum / #rows
end

--- Returns the cut vertices in ascending order: the nodes whose loss splits their component. A node
--- is a cut vertex if a subtree below it in the depth-first search has no link to a node above it.
--- The root needs two such subtrees.
---@param rows sim.graph.Rows
---@return integer[]
function figures.cut_nodes(rows)
  local depth, low, splits, list = {}, {}, {}, {}
  local function visit(node, level)
    depth[node], low[node], splits[node] = level, level, level == 1 and -1 or 0
    for _, neighbour in ipairs(rows[node]) do
      if depth[neighbour] then
        low[node] = math.min(low[node], depth[neighbour])
      else
        visit(neighbour, level + 1)
        low[node] = math.min(low[node], low[neighbour])
        splits[node] = splits[node] + (low[neighbour] >= level and 1 or 0)
      end
    end
  end
  for node = 1, #rows do
    if not depth[node] then
      visit(node, 1)
    end
    if splits[node] > 0 then
      list[#list + 1] = node
    end
  end
  return list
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
