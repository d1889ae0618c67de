---@meta hearsay.topology
-- Written by `make docs`.

---Topologies: which nodes are neighbours.
---
---    local node = require "hearsay"
---    local topology = require "hearsay.topology"
---
---    node.on("neighbours", function()
---      return { type = "neighbours_ok", ids = topology.star(node.ids)[node.id] }
---    end)
---
---Each function takes a list of node ids and returns a table of id to the list of its neighbours,
---as in Maelstrom's topology message. Neighbours are in the order of the ids, so all nodes compute
---the same table.
---
---    name            edges            max hops        neighbours (n nodes)
---    line            n - 1            n - 1           2
---    ring            n                n / 2           2
---    grid            about 2n         2 sqrt(n)       4
---    tree k          n - 1            2 log_k(n)      k + 1
---    star            n - 1            2               n - 1 at the hub
---    hypercube       n log2(n) / 2    log2(n)         log2(n)
---    random regular  n d / 2          about log_d(n)  d
---    total           n (n - 1) / 2    1               n - 1
---
---Flooding costs fewest messages on a tree. The other topologies have several paths between most
---nodes, so values get around a lost link.
---
---`topology.build` also makes random graphs from a seed. They are connected, and nodes that use the
---same seed get the same graph:
---
---    local neighbours = topology.build("random:4", node.ids)[node.id]
---
---Their names are:
---
---    random:DEGREE              every node has DEGREE neighbours (default 4)
---    small-world:DEGREE:CHANCE  a ring with links to the DEGREE nearest nodes (4); with CHANCE
---                               (0.2) a link beyond the ring leads to a random node instead
---    watts-strogatz:DEGREE:CHANCE  the same, but the links of the ring itself may move too
---    scale-free:LINKS           each node links to LINKS earlier ones (2), and prefers busy ones
---    clusters:COUNT:DEGREE      COUNT random graphs (4) of DEGREE (4), whose hubs are all linked
---@class hearsay.topology
---@field names any The names that topology.build knows, beside those of random graphs.
local topology = {}

---Each node is linked to the one before and the one after it.
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.line(ids) end

---A line whose ends are linked.
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.ring(ids) end

---A square, like Maelstrom's: ceil(sqrt(n)) nodes a row, and the rows are filled in order.
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.grid(ids) end

---A tree. The first id is the root.
---@param ids string[] node ids
---@param k? integer (default 2) max children of a node
---@return table # id to list of neighbour ids
function topology.tree(ids, k) end

---All nodes are linked to one, the hub.
---
---Raises if the hub is not one of the ids
---@param ids string[] node ids
---@param hub? string its id; default: the first
---@return table # id to list of neighbour ids
function topology.star(ids, hub) end

---All nodes are linked to all others.
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.total(ids) end

---Two nodes are linked if their positions, counted from 0, differ in one bit.
---
---If n is not a power of two, this is a connected part of the cube: clearing a bit of a position
---always leads to a node that exists.
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.hypercube(ids) end

---A random connected graph in which all nodes have the same number of neighbours.
---
---It begins with a ring in which each node is linked to its nearest nodes. Then it swaps the ends
---of random pairs of edges: a-b and c-d become a-d and c-b. It skips a swap that would double an
---edge or split the graph. That check takes about sqrt(n) steps a swap, or n at degree 2.
---
---Raises if there is no such graph
---@param ids string[] node ids
---@param degree integer neighbours of each node: below n, and at least 2 if n > 2; degree times n must be even
---@param random fun():number returns a float in [0, 1); the same numbers give the same graph
---@return table # id to list of neighbour ids
function topology.random_regular(ids, degree, random) end

---Builds a topology by its name.
---
---Raises on an unknown name
---@param name string one of topology.names, a random graph such as `random:4`, or `tree8`; in any letter case
---@param ids string[] node ids
---@param ... any further arguments of that topology: the hub of a star, the k of a tree, the seed of a random graph (default 1)
---@return table # id to list of neighbour ids
function topology.build(name, ids, ...) end

---Returns the neighbours that a topology message suggests for a node.
---@param message table the message, its body, or the topology in it
---@param id string a node id
---@return string[] # neighbour ids; empty if the message names none
function topology.neighbours(message, id) end

---The number of hops from one node to each node.
---
---Raises if the graph has no such node
---@param graph table a topology
---@param from string a node id
---@return table # id to hops, without the nodes that cannot be reached
function topology.path_lengths(graph, from) end

---The max hops between two nodes, which a flooded value needs at worst. O(nodes x edges).
---@param graph table a topology
---@return number # hops; math.huge if a node cannot reach another
function topology.diameter(graph) end

---The max number of neighbours that a node has.
---@param graph table a topology
---@return integer
function topology.degree(graph) end

---The number of edges.
---@param graph table a symmetric topology
---@return integer
function topology.edges(graph) end

return topology
