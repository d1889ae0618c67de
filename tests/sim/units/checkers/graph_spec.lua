-- #slow
-- Strongly connected components and shortest paths, against plain reachability in random graphs.

local graph = require "sim.checkers.graph"
local randoms = require "hearsay.random"

-- A random graph with the labels "one" and "free", and the distances between its vertices, to which
-- free edges add nothing.
local function random_graph(seed)
  local random, g, distance = randoms.stream(seed, "graph"), graph.new(), {}
  local count = 1 + random:upto(11)
  for i = 1, count do
    g:vertex(i)
    distance[i] = {}
    for j = 1, count do
      distance[i][j] = i == j and 0 or math.huge
    end
  end
  for _ = 1, random:upto(2 * count + 1) - 1 do
    local i, j, is_free = random:upto(count), random:upto(count), random:upto(3) == 1
    g:edge(i, j, is_free and "free" or "one")
    distance[i][j] = math.min(distance[i][j], is_free and 0 or 1)
  end
  for k = 1, count do
    for i = 1, count do
      for j = 1, count do
        distance[i][j] = math.min(distance[i][j], distance[i][k] + distance[k][j])
      end
    end
  end
  return g, distance
end

describe("a graph", function()
  it("has the components that mutual reachability gives, ranked along its edges", function()
    for seed = 1, 200 do
      local g, distance = random_graph(seed)
      local expected, taken = {}, {}
      for i = 1, #distance do
        local component = { i }
        for j = i + 1, #distance do
          component[#component + 1] = distance[i][j] + distance[j][i] < math.huge and j or nil
        end
        if #component > 1 and not taken[i] then
          expected[#expected + 1] = component
        end
        for _, j in ipairs(component) do
          taken[j] = true
        end
      end
      local components, ranks = g:components()
      assert.same(expected, components, "seed " .. seed)
      for i, targets in ipairs(g.targets) do
        for _, j in ipairs(targets) do
          assert(ranks[i] >= ranks[j], "seed " .. seed)
        end
      end
    end
  end)

  it("has shortest paths, also among chosen ranks", function()
    for seed = 1, 100 do
      local g, distance = random_graph(seed)
      local _, ranks = g:components()
      for i = 1, #distance do
        for j = 1, #distance do
          local vertices, labels, length = g:path(i, j, { free = "free", ranks = ranks,
            least = ranks[j] })
          assert.equal(distance[i][j], length or math.huge, "seed " .. seed)
          assert(not vertices or vertices[1] == i and vertices[#vertices] == j
            and #labels == #vertices - 1)
        end
      end
    end
  end)

  it("can be searched by some labels, in parts, and up to a length", function()
    local g = graph.new()
    for from, to, label in ("a>b:x b>c:y a>d:x d>e:x e>c:x c>a:y"):gmatch("(%w)>(%w):(%w)") do
      g:edge(from, to, label)
    end
    assert.same({ "a", "b", "c" }, (g:path("a", "c")))
    assert.same({ "a", "d", "e", "c" }, (g:path("a", "c", { allowed = { x = true } })))
    assert.is_nil((g:path("a", "c", { longest = 1 })))
    assert.same({ { "a", "b", "c", "d", "e" } }, (g:components()))
    assert.same({}, (g:components({ x = true })))
    local part = g:part({ "c", "a" })
    assert.same({ { "c", "a" }, { c = { "a" }, a = {} }, { c = { "y" }, a = {} } },
      { part.vertices, part.targets, part.labels })
  end)

  it("may be one path of 200,000 vertices #slow", function()
    local g = graph.new()
    for i = 1, 200000 do
      g:edge(i, i % 200000 + 1, "next")
    end
    assert.equal(200000, #g:components()[1])
  end)
end)
