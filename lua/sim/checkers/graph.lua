--- Directed graphs with labelled edges, their strongly connected components, and shortest paths. A
-- dependency graph has a cycle wherever a component has more than one vertex.
--
-- Vertices are numbers or strings. No result depends on the order of pairs(), so runs repeat.
-- @module sim.checkers.graph

local Graph = {}
Graph.__index = Graph

local graph = {}

--- Returns an empty graph. It has `vertices`, a list. The lists `targets[v]` and `labels[v]`
-- describe the edges that leave vertex v.
function graph.new()
  return setmetatable({ vertices = {}, targets = {}, labels = {} }, Graph)
end

--- Adds a vertex, unless it is there.
function Graph:vertex(vertex)
  if not self.targets[vertex] then
    self.vertices[#self.vertices + 1] = vertex
    -- The nils make room for the first edges. Growing the lists would cost more than all else.
    self.targets[vertex], self.labels[vertex] = { nil, nil, nil, nil }, { nil, nil, nil, nil }
  end
end

--- Adds an edge and its vertices. Two vertices may have several edges between them.
function Graph:edge(from, to, label)
  if not (self.targets[from] and self.targets[to]) then
    self:vertex(from)
    self:vertex(to)
  end
  local targets = self.targets[from]
  local at = #targets + 1
  targets[at], self.labels[from][at] = to, label
end

--- Finds the strongly connected components, with Tarjan's algorithm ("Depth-first search and linear
-- graph algorithms", SIAM J. Computing 1972). It uses no recursion, since a history of 100,000
-- operations may be one path.
-- @tparam[opt] table allowed set of the labels whose edges count; default: all
-- @treturn {table,...} the components of more than one vertex, as sorted lists, in sorted order
-- @treturn table for each vertex the rank of its component. No allowed edge leads to a higher rank.
--   If no path joins two vertices, the one that was added later usually has the lower rank
function Graph:components(allowed)
  local components, ranks, rank = {}, {}, 0
  local order, visited = {}, 0 -- by vertex: when the search found it
  local stack, path = {}, {}
  local lowest, next_edge = {}, {} -- by the depth of a vertex in `path`

  local function pop_component(root)
    rank = rank + 1
    local from = #stack
    while stack[from] ~= root do
      from = from - 1
    end
    if from < #stack then
      local component = table.move(stack, from, #stack, 1, {})
      table.sort(component)
      components[#components + 1] = component
    end
    for i = #stack, from, -1 do
      ranks[stack[i]], stack[i] = rank, nil
    end
  end

  local function enter(vertex, depth)
    visited = visited + 1
    order[vertex], stack[#stack + 1] = visited, vertex
    path[depth], lowest[depth], next_edge[depth] = vertex, visited, 1
    return depth
  end

  for i = #self.vertices, 1, -1 do
    local depth = order[self.vertices[i]] and 0 or enter(self.vertices[i], 1)
    while depth > 0 do
      local at, edge = path[depth], next_edge[depth]
      local target = self.targets[at][edge]
      next_edge[depth] = edge + 1
      if not target then
        if lowest[depth] == order[at] then
          pop_component(at)
        elseif lowest[depth] < lowest[depth - 1] then
          lowest[depth - 1] = lowest[depth]
        end
        depth = depth - 1
      elseif not allowed or allowed[self.labels[at][edge]] then
        if not order[target] then
          depth = enter(target, depth + 1)
        elseif not ranks[target] and order[target] < lowest[depth] then -- it is on the stack
          lowest[depth] = order[target]
        end
      end
    end
  end
  table.sort(components, function(a, b) return a[1] < b[1] end)
  return components, ranks
end

--- Returns the subgraph of some vertices.
function Graph:part(vertices)
  local part = graph.new()
  for _, vertex in ipairs(vertices) do
    part:vertex(vertex)
  end
  for _, vertex in ipairs(vertices) do
    for i, target in ipairs(self.targets[vertex]) do
      if part.targets[target] then
        part:edge(vertex, target, self.labels[vertex][i])
      end
    end
  end
  return part
end

-- Follows the parents back from a vertex. Returns the vertices and labels of the path to it.
local function trace(to, parents, parent_labels)
  local backwards, vertices, labels = { to }, {}, {}
  while parents[backwards[#backwards]] do
    backwards[#backwards + 1] = parents[backwards[#backwards]]
  end
  for i = #backwards, 1, -1 do
    vertices[#vertices + 1] = backwards[i]
    labels[#vertices - 1] = parent_labels[backwards[i]]
  end
  return vertices, labels
end

--- Finds a shortest path, breadth first. The path from a vertex to itself has no edge.
-- @tparam vertex from
-- @tparam vertex to
-- @tparam[opt] table options
--
--   - allowed: set of labels that may be taken; default: all
--   - free: the label that does not count into the length
--   - ranks, least: ranks as from components; the path avoids vertices with a rank below `least`
--   - longest: no path longer than this
-- @treturn {vertex,...} or nil where there is none
-- @treturn {label,...} of the edges between them
-- @treturn integer the length
function Graph:path(from, to, options)
  options = options or {}
  local allowed, free, ranks = options.allowed, options.free, options.ranks
  local longest = options.longest or math.huge
  local parents, parent_labels, distances = {}, {}, { [from] = 0 }
  local near, length = { from }, 0
  while near[1] and length <= longest do
    local far = {}
    for _, vertex in ipairs(near) do -- which grows by free edges
      if vertex == to then
        local vertices, labels = trace(to, parents, parent_labels)
        return vertices, labels, length
      end
      local targets, labels = self.targets[vertex], self.labels[vertex]
      for i = 1, distances[vertex] == length and #targets or 0 do
        local target, label = targets[i], labels[i]
        local distance = label == free and length or length + 1
        if (not allowed or allowed[label]) and (not ranks or ranks[target] >= options.least)
          and distance < (distances[target] or math.huge) then
          distances[target], parents[target], parent_labels[target] = distance, vertex, label
          table.insert(distance == length and near or far, target)
        end
      end
    end
    near, length = far, length + 1
  end
end

return graph
