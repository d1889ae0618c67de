--- The edges of a random connected regular graph, for topology.random_regular.
-- @module hearsay.topology.regular_graph

--- Whether there is a path between two different nodes. It searches from both in turn, so in a
--- random graph it visits only about the square root of the number of nodes.
---@param rows table<integer, true?>[] the neighbours of each node
---@param from integer
---@param to integer
---@return boolean
local function reaches(rows, from, to)
  local near = { frontier = { from }, has = { [from] = true } }
  local far = { frontier = { to }, has = { [to] = true } }
  while near.frontier[1] do
    local frontier = {}
    for _, i in ipairs(near.frontier) do
      for j in pairs(rows[i]) do -- the order does not change the result
        if far.has[j] then
          return true
        elseif not near.has[j] then
          near.has[j], frontier[#frontier + 1] = true, j
        end
      end
    end
    near.frontier = frontier
    near, far = far, near
  end
  return false
end

--- Returns the edges of a ring in which each node is linked to its nearest nodes. If the degree is
--- odd, each node is also linked to the node opposite it.
---@param n integer
---@param degree integer
---@return integer[][] edges
local function lattice(n, degree)
  local edges = {}
  for distance = 1, degree // 2 do
    for i = 1, n do
      edges[#edges + 1] = { i, (i - 1 + distance) % n + 1 }
    end
  end
  if degree % 2 == 1 then
    for i = 1, n // 2 do
      edges[#edges + 1] = { i, i + n // 2 }
    end
  end
  return edges
end

---@param n integer the number of nodes
---@param degree integer less than n; degree times n must be even
---@param random fun(): number
---@return integer[][] edges pairs of node positions, which start at 1
return function(n, degree, random)
  local rows, edges = {}, lattice(n, degree)
  local function set(i, j, is_linked)
    rows[i][j], rows[j][i] = is_linked, is_linked
  end
  -- Replaces a-b and c-d by a-d and c-b.
  local function swap(a, b, c, d)
    set(a, b, nil)
    set(c, d, nil)
    set(a, d, true)
    set(c, b, true)
  end
  for i = 1, n do
    rows[i] = {}
  end
  for _, edge in ipairs(edges) do
    set(edge[1], edge[2], true)
  end
  for _ = 1, 3 * #edges do
    local first = edges[math.floor(random() * #edges) + 1]
    local second = edges[math.floor(random() * #edges) + 1]
    local a, b, c, d = first[1], first[2], second[1], second[2]
    if random() < 0.5 then
      c, d = d, c
    end
    local shares_node = a == c or a == d or b == c or b == d
    if not shares_node and not rows[a][d] and not rows[c][b] then
      swap(a, b, c, d)
      if reaches(rows, a, b) then -- if a still reaches b, the whole graph is still connected
        first[2], second[1], second[2] = d, c, b
      else
        swap(a, d, c, b)
      end
    end
  end
  return edges
end
