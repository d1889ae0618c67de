-- hearsay.topology.

local json = require "hearsay.json"
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"
local topology = require "hearsay.topology"

-- By name, for 25 nodes: edges, most neighbours, most hops.
local SHAPES = {
  line = { 24, 2, 24 }, ring = { 25, 2, 12 }, grid = { 40, 4, 8 }, tree = { 24, 3, 8 },
  tree2 = { 24, 3, 8 }, tree3 = { 24, 4, 6 }, tree4 = { 24, 5, 5 }, star = { 24, 24, 2 },
  total = { 300, 24, 1 }, hypercube = { 54, 5, 5 },
}

local function random_from(seed)
  local stream = randoms.stream(seed, "graph")
  return function() return stream:unit() end
end

describe("topology", function()
  it("has the edges, neighbours and hops that its header says", function()
    for _, name in ipairs(topology.names) do
      local graph = topology.build(name, testing.ids(25))
      assert.same(SHAPES[name],
        { topology.edges(graph), topology.degree(graph), topology.diameter(graph) }, name)
    end
  end)

  it("is connected and symmetric for every size, with neighbours in the order of ids #slow",
    function()
    for _, name in ipairs(topology.names) do
      assert.same({}, topology.build(name, {}))
      for n = 1, 20 do
        local ids, places = testing.ids(n), {}
        for place, id in ipairs(ids) do
          places[id] = place
        end
        local graph = topology.build(name, ids)
        assert(topology.diameter(graph) < n)
        for id, neighbours in pairs(graph) do
          for i, neighbour in ipairs(neighbours) do
            assert(i == 1 or places[neighbours[i - 1]] < places[neighbour])
            assert.not_equal(id, neighbour)
            assert.matches('"' .. id .. '"', json.encode(graph[neighbour]), 1, true)
          end
        end
      end
    end
  end)

  it("makes Maelstrom's grid, also when the last row is short", function()
    assert.same({
      n1 = { "n2", "n4" }, n2 = { "n1", "n3", "n5" }, n3 = { "n2" },
      n4 = { "n1", "n5" }, n5 = { "n2", "n4" },
    }, topology.build("grid", { "n1", "n2", "n3", "n4", "n5" }))
  end)

  it("names what it knows when it does not know a name", function()
    local ok, message = pcall(topology.build, "gird", {})
    assert.is_false(ok)
    assert.matches("unknown topology gird; known are line, grid, ring,", message, 1, true)
  end)

  it("reads a node's neighbours from a topology message, whatever it looks like", function()
    for text, expected in pairs({
      ['{"n0":["n1","n2"],"n1":["n0"]}'] = { "n1", "n2" },
      ['{"n0":["n0",5,"n1"]}'] = { "n1" },
      ['{"n0":5}'] = {}, ['{"n1":[]}'] = {}, ["5"] = {}, ["null"] = {},
    }) do
      local message = { body = { topology = json.decode(text) } }
      assert.same(expected, topology.neighbours(message, "n0"), text)
    end
    assert.same({}, topology.neighbours({ body = {} }, "n0"))
  end)

  it("reads neighbours from the body of a message, or from the topology itself", function()
    assert.same({ "n2" }, topology.neighbours({ topology = { n1 = { "n2" } } }, "n1"))
    assert.same({ "n2" }, topology.neighbours({ n1 = { "n2" } }, "n1"))
    assert.same({}, topology.neighbours(nil, "n1"))
  end)

  it("makes a star around any hub, and a tree of any width, also by name", function()
    local ids = testing.ids(3)
    local around_n1 = { n0 = { "n1" }, n1 = { "n0", "n2" }, n2 = { "n1" } }
    assert.same(around_n1, topology.star(ids, "n1"))
    assert.same(around_n1, topology.build("star", ids, "n1"))
    assert.same(topology.line(ids), topology.build("tree", ids, 1))
    assert.error_matches(function() topology.star(ids, "n9") end, "one of the node ids, got n9")
    assert.error_matches(function() topology.tree(ids, 0) end, "an integer from 1 on, got 0")
  end)

  describe("random regular", function()
    it("gives each node its degree and is connected", function()
      for _, case in ipairs({ { 1, 0 }, { 2, 1 }, { 3, 2 }, { 25, 2 }, { 25, 4 }, { 24, 3 },
        { 8, 7 }, { 6, 5 }, { 100, 6 }, { 10, 9 } }) do
        local n, degree = case[1], case[2]
        for seed = 1, 5 do
          local graph = topology.random_regular(testing.ids(n), degree, random_from(seed))
          assert.equal(n * degree // 2, topology.edges(graph))
          for id, neighbours in pairs(graph) do
            assert.equal(degree, #neighbours, id)
          end
          assert.is_true(topology.diameter(graph) < math.max(n, 1))
        end
      end
    end)

    it("is the same for the same numbers and another for others", function()
      local function make(seed)
        return topology.random_regular(testing.ids(25), 4, random_from(seed))
      end
      assert.same(make(7), make(7))
      assert.not_same(make(7), make(8))
    end)

    it("mixes: it is no longer the ring it starts from", function()
      local graph = topology.random_regular(testing.ids(100), 4, random_from(3))
      assert.is_true(topology.diameter(graph) < 10) -- the ring's is 25
      assert.is_true(topology.path_lengths(graph, "n0").n50 < 10)
    end)

    it("says what is not possible", function()
      local random = random_from(1)
      assert.has_error(function() topology.random_regular(testing.ids(5), 3, random) end,
        "topology.random_regular: degree times nodes must be even, got 3 x 5")
      assert.has_error(function() topology.random_regular(testing.ids(5), 5, random) end,
        "topology.random_regular: the degree must be below the number of nodes, 5, got 5")
      assert.has_error(function() topology.random_regular(testing.ids(5), 1, random) end,
        "topology.random_regular: the degree must be an integer from 2 on, got 1")
      assert.has_error(function() topology.random_regular(testing.ids(5), 2) end,
        "topology.random_regular: expected a random function, got nil")
    end)
  end)

  it("measures", function()
    local graph = topology.line(testing.ids(5))
    assert.same({ n0 = 2, n1 = 1, n2 = 0, n3 = 1, n4 = 2 }, topology.path_lengths(graph, "n2"))
    assert.equal(4, topology.diameter(graph))
    assert.equal(2, topology.degree(graph))
    assert.equal(4, topology.edges(graph))
    local apart = { a = { "b" }, b = { "a" }, c = {} }
    assert.equal(math.huge, topology.diameter(apart))
    assert.same({ a = 0, b = 1 }, topology.path_lengths(apart, "a"))
    assert.equal(0, topology.diameter({ a = {} }))
  end)
end)
