--- Topologies: which nodes are neighbours.
--
--     local node = require "hearsay"
--     local topology = require "hearsay.topology"
--
--     node.on("neighbours", function()
--       return { type = "neighbours_ok", ids = topology.star(node.ids)[node.id] }
--     end)
--
-- Each function takes a list of node ids and returns a table of id to the list of its neighbours,
-- as in Maelstrom's topology message. Neighbours are in the order of the ids, so all nodes compute
-- the same table.
--
--     name            edges            max hops        neighbours (n nodes)
--     line            n - 1            n - 1           2
--     ring            n                n / 2           2
--     grid            about 2n         2 sqrt(n)       4
--     tree k          n - 1            2 log_k(n)      k + 1
--     star            n - 1            2               n - 1 at the hub
--     hypercube       n log2(n) / 2    log2(n)         log2(n)
--     random regular  n d / 2          about log_d(n)  d
--     total           n (n - 1) / 2    1               n - 1
--
-- Flooding costs fewest messages on a tree. The other topologies have several paths between most
-- nodes, so values get around a lost link.
--
-- `topology.build` also makes random graphs from a seed. They are connected, and nodes that use the
-- same seed get the same graph:
--
--     local neighbours = topology.build("random:4", node.ids)[node.id]
--
-- Their names are:
--
--     random:DEGREE              every node has DEGREE neighbours (default 4)
--     small-world:DEGREE:CHANCE  a ring with links to the DEGREE nearest nodes (4); with CHANCE
--                                (0.2) a link beyond the ring leads to a random node instead
--     watts-strogatz:DEGREE:CHANCE  the same, but the links of the ring itself may move too
--     scale-free:LINKS           each node links to LINKS earlier ones (2), and prefers busy ones
--     clusters:COUNT:DEGREE      COUNT random graphs (4) of DEGREE (4), whose hubs are all linked
-- @module hearsay.topology

local expect = require "hearsay.internal.expect"
local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local topology = {}

-- Returns an integer argument, or raises at the line that called the topology function.
local function check_integer(where, what, value, min)
  local integer = type(value) == "number" and math.tointeger(value)
  if not integer or integer < min then
    error(("topology.%s: %s must be an integer from %d on, got %s")
      :format(where, what, min, tostring(value)), 3)
  end
  return integer
end

-- Makes a table of neighbours. `connect` calls link(i, j) for each edge between two positions. It
-- may link two nodes twice, or a node with itself, which changes nothing.
local function build(ids, connect)
  expect.that("topology", expect.is_list(ids), "a list of ids", ids)
  local rows = {}
  for i = 1, #ids do
    rows[i] = {}
  end
  connect(function(i, j)
    if i ~= j then
      rows[i][j], rows[j][i] = true, true
    end
  end)
  local graph = {}
  for i, id in ipairs(ids) do
    graph[id] = json.array({}) -- so an empty list is encoded as []
    for at, j in ipairs(sorted.keys(rows[i])) do
      graph[id][at] = ids[j]
    end
  end
  return graph
end

--- Each node is linked to the one before and the one after it.
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
function topology.line(ids)
  return topology.tree(ids, 1)
end

--- A line whose ends are linked.
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
function topology.ring(ids)
  return build(ids, function(link)
    for i = 1, #ids do
      link(i, i % #ids + 1)
    end
  end)
end

--- A square, like Maelstrom's: ceil(sqrt(n)) nodes a row, and the rows are filled in order.
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
function topology.grid(ids)
  local side = math.ceil(math.sqrt(#ids))
  return build(ids, function(link)
    for i = 2, #ids do
      if i % side ~= 1 then
        link(i - 1, i)
      end
      if i > side then
        link(i - side, i)
      end
    end
  end)
end

--- A tree. The first id is the root.
-- @tparam {string,...} ids node ids
-- @tparam[opt=2] integer k max children of a node
-- @treturn table id to list of neighbour ids
function topology.tree(ids, k)
  k = check_integer("tree", "the number of children", k or 2, 1)
  return build(ids, function(link)
    for i = 2, #ids do
      link(i, (i - 2) // k + 1)
    end
  end)
end

--- All nodes are linked to one, the hub.
-- @tparam {string,...} ids node ids
-- @tparam[opt] string hub its id; default: the first
-- @treturn table id to list of neighbour ids
-- @raise if the hub is not one of the ids
function topology.star(ids, hub)
  local center = hub == nil and 1
  for i, id in ipairs(ids) do
    if id == hub then
      center = i
    end
  end
  if not center then
    error("topology.star: the hub must be one of the node ids, got " .. tostring(hub), 2)
  end
  return build(ids, function(link)
    for i = 1, #ids do
      link(center, i)
    end
  end)
end

--- All nodes are linked to all others.
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
function topology.total(ids)
  return build(ids, function(link)
    for i = 1, #ids do
      for j = 1, i do
        link(i, j)
      end
    end
  end)
end

--- Two nodes are linked if their positions, counted from 0, differ in one bit.
--
-- If n is not a power of two, this is a connected part of the cube: clearing a bit of a position
-- always leads to a node that exists.
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
function topology.hypercube(ids)
  return build(ids, function(link)
    for i = 1, #ids - 1 do
      for bit = 0, 62 do
        if i >> bit & 1 == 1 then
          link(i + 1, (i ~ 1 << bit) + 1)
        end
      end
    end
  end)
end

--- A random connected graph in which all nodes have the same number of neighbours.
--
-- It begins with a ring in which each node is linked to its nearest nodes. Then it swaps the ends
-- of random pairs of edges: a-b and c-d become a-d and c-b. It skips a swap that would double an
-- edge or split the graph. That check takes about sqrt(n) steps a swap, or n at degree 2.
-- @tparam {string,...} ids node ids
-- @tparam integer degree neighbours of each node: below n, and at least 2 if n > 2; degree times n
--   must be even
-- @tparam fun():number random returns a float in [0, 1); the same numbers give the same graph
-- @treturn table id to list of neighbour ids
-- @raise if there is no such graph
function topology.random_regular(ids, degree, random)
  local n = #ids
  degree = check_integer("random_regular", "the degree", degree, math.max(0, math.min(2, n - 1)))
  if type(random) ~= "function" and not (getmetatable(random) or {}).__call then
    error("topology.random_regular: expected a random function, got " .. type(random), 2)
  elseif degree >= n then
    error(("topology.random_regular: the degree must be below the number of nodes, %d, got %d")
      :format(n, degree), 2)
  elseif degree * n % 2 == 1 then
    error(("topology.random_regular: degree times nodes must be even, got %d x %d")
      :format(degree, n), 2)
  end
  return build(ids, function(link)
    for _, edge in ipairs(require("hearsay.topology.regular_graph")(n, degree, random)) do
      link(edge[1], edge[2])
    end
  end)
end

local builders = {
  line = topology.line, grid = topology.grid, ring = topology.ring, tree = topology.tree,
  star = topology.star, total = topology.total, hypercube = topology.hypercube,
}
for k = 2, 4 do
  builders["tree" .. k] = function(ids, ...) return topology.tree(ids, k, ...) end
end

local function of_family(family, parameters, ids, seed)
  if not family.make then
    return topology.tree(ids, parameters[1])
  end
  local graphs = require "hearsay.topology.random_graphs"
  return build(ids, function(link)
    local edges = graphs[family.make](#ids, graphs.stream(seed), table.unpack(parameters))
    for _, edge in ipairs(edges) do
      link(edge[1], edge[2])
    end
  end)
end

--- The names that topology.build knows, beside those of random graphs.
topology.names = {
  "line", "grid", "ring", "tree", "tree2", "tree3", "tree4", "star", "total", "hypercube",
}

--- Builds a topology by its name.
-- @tparam string name one of topology.names, a random graph such as `random:4`, or `tree8`; in
--   any letter case
-- @tparam {string,...} ids node ids
-- @param ... further arguments of that topology: the hub of a star, the k of a tree, the seed of a
--   random graph (default 1)
-- @treturn table id to list of neighbour ids
-- @raise on an unknown name
function topology.build(name, ids, ...)
  local builder = builders[tostring(name):lower()]
  if not builder then
    local family, parameters, hint = require("hearsay.topology.names").read(tostring(name))
    if parameters then
      return of_family(family, parameters, ids, check_integer("build", "the seed", ... or 1, 0))
    elseif family then
      error(("topology.build: %s: %s"):format(name, hint), 2)
    end
    error(("topology.build: unknown topology %s; known are %s"):format(tostring(name),
      table.concat(topology.names, ", ")), 2)
  end
  return builder(ids, ...)
end

local function given_neighbours(message, id)
  expect.that("topology.neighbours", type(id) == "string", "a node's id", id)
  return require("hearsay.topology.given_neighbours")(message, id)
end

--- Returns the neighbours that a topology message suggests for a node.
-- @tparam table message the message, its body, or the topology in it
-- @tparam string id a node id
-- @treturn {string,...} neighbour ids; empty if the message names none
function topology.neighbours(message, id)
  return given_neighbours(message, id)
end

--- The number of hops from one node to each node.
-- @tparam table graph a topology
-- @tparam string from a node id
-- @treturn table id to hops, without the nodes that cannot be reached
-- @raise if the graph has no such node
function topology.path_lengths(graph, from)
  if not graph[from] then
    error("topology.path_lengths: no such node: " .. tostring(from), 2)
  end
  expect.that("topology.path_lengths", expect.is_list(graph[from]), "lists of ids", graph[from])
  local hops, queue = { [from] = 0 }, { from }
  for _, id in ipairs(queue) do
    for _, neighbour in ipairs(graph[id] or {}) do
      if not hops[neighbour] then
        hops[neighbour] = hops[id] + 1
        queue[#queue + 1] = neighbour
      end
    end
  end
  return hops
end

--- The max hops between two nodes, which a flooded value needs at worst. O(nodes x edges).
-- @tparam table graph a topology
-- @treturn number hops; math.huge if a node cannot reach another
function topology.diameter(graph)
  local longest = 0
  for from in pairs(graph) do
    local hops = topology.path_lengths(graph, from)
    for id in pairs(graph) do
      longest = math.max(longest, hops[id] or math.huge)
    end
  end
  return longest
end

--- The max number of neighbours that a node has.
-- @tparam table graph a topology
-- @treturn integer
function topology.degree(graph)
  local degree = 0
  for _, neighbours in pairs(graph) do
    expect.that("topology.degree", expect.is_list(neighbours), "lists of ids", neighbours)
    degree = math.max(degree, #neighbours)
  end
  return degree
end

--- The number of edges.
-- @tparam table graph a symmetric topology
-- @treturn integer
function topology.edges(graph)
  local ends = 0
  for _, neighbours in pairs(graph) do
    expect.that("topology.edges", expect.is_list(neighbours), "lists of ids", neighbours)
    ends = ends + #neighbours
  end
  return ends // 2
end

return topology
