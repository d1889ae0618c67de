---@meta hearsay.topology
-- Written by `make docs`.

---Topologies: which nodes are neighbours.
---
---    local neighbours = topology.star(node.ids)[node.id]
---
---Each function takes a list of node ids and returns a table of id to the list of its neighbours,
---as in Maelstrom's topology message. Neighbours are in the order of the ids, so all nodes compute
---the same table.
---
---    name       edges            most hops      neighbours (n nodes)
---    line       n - 1            n - 1          2
---    ring       n                n / 2          2
---    grid       about 2n         2 sqrt(n)      4
---    tree k     n - 1            2 log_k(n)     k + 1
---    star       n - 1            2              n - 1 at the hub
---    hypercube  n log2(n) / 2    log2(n)        log2(n)
---    total      n (n - 1) / 2    1              n - 1
---
---Flooding costs fewest messages on a tree. The other topologies have several paths between most
---nodes, so values get around a lost link.
---@class hearsay.topology
---@field names any The names that topology.build knows.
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
---@param k? integer (default 2) most children of a node
---@return table # id to list of neighbour ids
function topology.tree(ids, k) end

---All nodes are linked to the first one, the hub.
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.star(ids) end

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

---Builds a topology by its name.
---
---Raises on an unknown name
---@param name string one of topology.names
---@param ids string[] node ids
---@return table # id to list of neighbour ids
function topology.build(name, ids) end

---Returns the neighbours that a topology message suggests for a node.
---@param message table
---@param id string a node id
---@return string[] # neighbour ids; empty if the message names none
function topology.neighbors(message, id) end

return topology
