--- The random graph families of hearsay.topology. Each function takes the number of nodes, a seeded
--- random stream and the family's parameters, and returns the edges as pairs of node positions. All
--- graphs are connected.
-- @module hearsay.topology.random_graphs

local random_graphs = {}

local SWAPS = 5 -- attempted swaps per edge, enough to make a regular graph look random

---@alias hearsay.topology.random_graphs.Edge integer[] the indexes of the two nodes that it links

--- A random number generator that depends only on its seed. It can be called like math.random, and
--- it has the same methods as the simulator's streams.
---@class hearsay.topology.random_graphs.Stream
---@field state integer
---@overload fun(m?: integer, n?: integer): number
local Stream = {}
Stream.__index = Stream

--- Returns a random float in [0, 1), using SplitMix64 (Steele, Lea and Flood, 2014).
---@return number
function Stream:unit()
  self.state = self.state + 0x9e3779b97f4a7c15
  local z = self.state
  z = (z ~ z >> 30) * 0xbf58476d1ce4e5b9
  z = (z ~ z >> 27) * 0x94d049bb133111eb
  return ((z ~ z >> 31) >> 11) * 2.0 ^ -53
end

--- Returns a random integer from 1 to n.
---@param n integer
---@return integer
function Stream:upto(n)
  if type(n) ~= "number" or n < 1 then
    error("random: expected a range with a number in it, got 1 to " .. tostring(n), 2)
  end
  return math.floor(self:unit() * n) + 1
end

--- Shuffles a list in place, and returns it.
---@generic T
---@param list T[]
---@return T[]
function Stream:shuffle(list)
  for i = #list, 2, -1 do
    local j = self:upto(i)
    list[i], list[j] = list[j], list[i]
  end
  return list
end

---@param m? integer
---@param n? integer
---@return number
function Stream:__call(m, n)
  if m and n then
    return m - 1 + self:upto(n - m + 1)
  end
  return m and self:upto(m) or self:unit()
end

---@param seed integer
---@return hearsay.topology.random_graphs.Stream
function random_graphs.stream(seed)
  return setmetatable({ state = seed }, Stream --[[@as table]])
end

-- A set of undirected edges without self-loops or duplicates.
---@class hearsay.topology.random_graphs.Edges
---@field list hearsay.topology.random_graphs.Edge[]
---@field is_there table<integer, boolean?>
local Edges = {}
Edges.__index = Edges

---@return hearsay.topology.random_graphs.Edges
local function new_edges()
  return setmetatable({ list = {}, is_there = {} }, Edges)
end

---@param a integer
---@param b integer
---@return integer
local function key(a, b)
  return a < b and a * 1000003 + b or b * 1000003 + a
end

---@param a integer
---@param b integer
---@return boolean
function Edges:is_free(a, b)
  return a ~= b and not self.is_there[key(a, b)]
end

---@param a integer
---@param b integer
function Edges:add(a, b)
  if self:is_free(a, b) then
    self.list[#self.list + 1], self.is_there[key(a, b)] = { a, b }, true
  end
end

-- Reconnects the second end of an edge to the node `to`.
---@param edge hearsay.topology.random_graphs.Edge
---@param to integer
function Edges:move(edge, to)
  -- Not nil: a table that is exactly full would be rehashed for each key that replaces another.
  self.is_there[key(edge[1], edge[2])] = false
  edge[2], self.is_there[key(edge[1], to)] = to, true
end

-- Links each node of a ring to the nodes that are up to `reach` places away. The edges of the ring
-- itself come first.
---@param order integer[] the positions around the ring
---@param reach integer
---@return hearsay.topology.random_graphs.Edges
local function lattice(order, reach)
  local edges, n = new_edges(), #order
  for distance = 1, math.min(reach, n // 2) do
    for i = 1, n do
      edges:add(order[i], order[(i + distance - 1) % n + 1])
    end
  end
  return edges
end

---@param n integer
---@return integer[]
local function positions(n)
  local list = {}
  for i = 1, n do
    list[i] = i
  end
  return list
end

--- A random graph in which every node has `degree` neighbours. If `n` and `degree` are both odd,
--- one node has one fewer. A ring in random order keeps the graph connected. The other edges are
--- randomized by swapping their ends: a-b and c-d become a-d and c-b.
---@param n integer
---@param random hearsay.topology.random_graphs.Stream
---@param degree integer at least 2
---@return hearsay.topology.random_graphs.Edge[]
function random_graphs.regular(n, random, degree)
  local order = random:shuffle(positions(n))
  local edges = lattice(order, degree // 2)
  for i = 1, degree % 2 * (n // 2) do
    edges:add(order[i], order[i + n // 2])
  end
  local list = edges.list
  local free = #list - n
  for _ = 1, SWAPS * free do
    local first, second = list[n + random:upto(free)], list[n + random:upto(free)]
    if random:upto(2) == 1 then
      second[1], second[2] = second[2], second[1]
    end
    local b, d = first[2], second[2]
    if edges:is_free(first[1], d) and edges:is_free(second[1], b) then
      edges:move(first, d)
      edges:move(second, b)
    end
  end
  return list
end

--- A ring in which each node is linked to its `degree` nearest nodes, after which some edges are
--- rewired to a random node. Unlike in Watts and Strogatz's graph, the edges of the ring itself are
--- never rewired.
---@param n integer
---@param random hearsay.topology.random_graphs.Stream
---@param degree integer an even number, at least 4
---@param chance number the probability that an edge is rewired
---@return hearsay.topology.random_graphs.Edge[]
function random_graphs.small_world(n, random, degree, chance)
  local edges = lattice(positions(n), degree // 2)
  for i = n + 1, #edges.list do
    local edge, to = edges.list[i], random:upto(n)
    if random:unit() < chance and edges:is_free(edge[1], to) then
      edges:move(edge, to)
    end
  end
  return edges.list
end

---@param n integer
---@param list hearsay.topology.random_graphs.Edge[]
---@return boolean
local function is_connected(n, list)
  local parents, parts = positions(n), n
  local function root(at)
    while parents[at] ~= at do
      parents[at] = parents[parents[at]]
      at = parents[at]
    end
    return at
  end
  for _, edge in ipairs(list) do
    local a, b = root(edge[1]), root(edge[2])
    parents[a], parts = b, parts - (a == b and 0 or 1)
  end
  return parts <= 1
end

--- The graph of Watts and Strogatz (1998). It starts from the same ring as `small_world`, but any
--- edge may be rewired to a random node. If the result is disconnected, a new graph is generated.
---@param n integer
---@param random hearsay.topology.random_graphs.Stream
---@param degree integer an even number, at least 4
---@param chance number the probability that an edge is rewired
---@return hearsay.topology.random_graphs.Edge[]
function random_graphs.watts_strogatz(n, random, degree, chance)
  local edges, degrees = lattice(positions(n), degree // 2), {}
  for i = 1, n do
    degrees[i] = math.min(degree, n - 1)
  end
  for _, edge in ipairs(edges.list) do
    if random:unit() < chance and degrees[edge[1]] < n - 1 then
      local to
      repeat
        to = random:upto(n)
      until edges:is_free(edge[1], to)
      degrees[edge[2]], degrees[to] = degrees[edge[2]] - 1, degrees[to] + 1
      edges:move(edge, to)
    end
  end
  return is_connected(n, edges.list) and edges.list
    or random_graphs.watts_strogatz(n, random, degree, chance)
end

--- The graph of Barabasi and Albert: each new node links to `count` earlier nodes, which it chooses
--- with a probability proportional to their degrees.
---@param n integer
---@param random hearsay.topology.random_graphs.Stream
---@param count integer the links of each new node, at least 1
---@return hearsay.topology.random_graphs.Edge[]
function random_graphs.scale_free(n, random, count)
  local edges = new_edges()
  for new = 2, n do
    local before = #edges.list
    if new <= count + 1 then
      for earlier = 1, new - 1 do
        edges:add(new, earlier)
      end
    end
    while #edges.list < before + math.min(count, new - 1) do
      edges:add(new, edges.list[random:upto(before)][random:upto(2)])
    end
  end
  return edges.list
end

--- Assigns the nodes to `count` clusters round-robin, as the simulator assigns nodes to regions.
--- Each cluster is a regular graph. The first node of a cluster is its hub, and is also linked to
--- all other hubs.
---@param n integer
---@param random hearsay.topology.random_graphs.Stream
---@param count integer the number of clusters, at least 1
---@param degree integer the degree within a cluster, at least 2
---@return hearsay.topology.random_graphs.Edge[]
function random_graphs.clusters(n, random, count, degree)
  local edges = new_edges()
  for hub = 1, math.min(count, n) do
    for other = 1, hub - 1 do
      edges:add(hub, other)
    end
    for _, edge in ipairs(random_graphs.regular((n - hub) // count + 1, random, degree)) do
      edges:add(hub + (edge[1] - 1) * count, hub + (edge[2] - 1) * count)
    end
  end
  return edges.list
end

return random_graphs
