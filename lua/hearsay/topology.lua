--- Topologies: which nodes are neighbours.
--
--     local neighbours = topology.star(node.ids)[node.id]
--
-- Each function takes a list of node ids and returns a table of id to the list of its neighbours,
-- as in Maelstrom's topology message. Neighbours are in the order of the ids, so all nodes compute
-- the same table.
--
--     name       edges            most hops      neighbours (n nodes)
--     line       n - 1            n - 1          2
--     ring       n                n / 2          2
--     grid       about 2n         2 sqrt(n)      4
--     tree k     n - 1            2 log_k(n)     k + 1
--     star       n - 1            2              n - 1 at the hub
--     hypercube  n log2(n) / 2    log2(n)        log2(n)
--     total      n (n - 1) / 2    1              n - 1
--
-- Flooding costs fewest messages on a tree. The other topologies have several paths between most
-- nodes, so values get around a lost link.
-- @module hearsay.topology

local json = require "hearsay.json"
local sorted = require "hearsay.sorted"

local topology = {}

-- Makes a table of neighbours. `connect` calls link(i, j) for each edge between two positions. It
-- may link two nodes twice, or a node with itself, which changes nothing.
local function build(ids, connect)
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
-- @tparam[opt=2] integer k most children of a node
-- @treturn table id to list of neighbour ids
function topology.tree(ids, k)
  return build(ids, function(link)
    for i = 2, #ids do
      link(i, (i - 2) // (k or 2) + 1)
    end
  end)
end

--- All nodes are linked to the first one, the hub.
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
function topology.star(ids)
  return topology.tree(ids, #ids)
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

local builders = {
  line = topology.line, grid = topology.grid, ring = topology.ring, tree = topology.tree,
  star = topology.star, total = topology.total, hypercube = topology.hypercube,
}
for k = 2, 4 do
  builders["tree" .. k] = function(ids) return topology.tree(ids, k) end
end

--- The names that topology.build knows.
topology.names = {
  "line", "grid", "ring", "tree", "tree2", "tree3", "tree4", "star", "total", "hypercube",
}

--- Builds a topology by its name.
-- @tparam string name one of topology.names
-- @tparam {string,...} ids node ids
-- @treturn table id to list of neighbour ids
-- @raise on an unknown name
function topology.build(name, ids)
  local builder = builders[name]
  if not builder then
    error(("topology.build: unknown topology %s; known are %s"):format(tostring(name),
      table.concat(topology.names, ", ")), 2)
  end
  return builder(ids)
end

--- Returns the neighbours that a topology message suggests for a node.
-- @tparam table message
-- @tparam string id a node id
-- @treturn {string,...} neighbour ids; empty if the message names none
function topology.neighbors(message, id)
  local graph = message.body.topology
  local list = type(graph) == "table" and graph[id]
  local neighbours = {}
  for _, neighbour in ipairs(type(list) == "table" and list or {}) do
    if type(neighbour) == "string" and neighbour ~= id then
      neighbours[#neighbours + 1] = neighbour
    end
  end
  return neighbours
end

return topology
