-- #slow
-- Seeded families of graphs, and the figures of a graph.

local figures = require "sim.graph.figures"
local graph = require "sim.graph"
local ids_of = require("hearsay.testing").ids
local random_graphs = require "hearsay.topology.random_graphs"
local topology = require "hearsay.topology"

local function rows_of(name, count, seed)
  local ids = ids_of(count)
  return graph.rows(graph.build(name, ids, seed or 1).neighbours, ids)
end

local function rows_of_links(count, links)
  local listed = {}
  for i = 1, count do
    listed[i] = {}
  end
  for _, link in ipairs(links) do
    table.insert(listed[link[1]], link[2])
  end
  return figures.rows(listed)
end

describe("a family of graphs", function()
  for _, name in ipairs({ "random:2", "random:3", "random", "random:30", "small-world:6:1",
    "watts-strogatz:4:1", "watts-strogatz:30",
    "scale-free:1", "scale-free:3", "clusters", "clusters:7:2", "tree:9" }) do
    it(name .. " is connected and symmetric at every size", function()
      for count = 1, 24 do
        local ids = ids_of(count)
        local built = graph.build(name, ids, count).neighbours
        assert.is_nil(graph.why_apart(built, ids))
        local rows = graph.rows(built, ids)
        assert.equal(topology.edges(built), #figures.links(rows))
        assert.equal(topology.edges(built), figures.link_count(rows))
      end
    end)
  end

  it("is the same for a seed, and differs between seeds", function()
    local ids = ids_of(50)
    for _, name in ipairs({ "random:4", "small-world", "watts-strogatz", "scale-free",
      "clusters" }) do
      assert.same(topology.build(name, ids), topology.build(name, ids, 1))
      assert.not_same(topology.build(name, ids, 1), topology.build(name, ids, 2))
    end
  end)

  it("random is regular, and has the short paths and few triangles of a random graph", function()
    for degree = 2, 9 do
      assert.same({ min = degree, mean = degree, max = degree },
        figures.degree(rows_of("random:" .. degree, 10)))
    end
    assert.same({ min = 2, mean = 32 / 11, max = 3 }, figures.degree(rows_of("random:3", 11)))
    local rows = rows_of("random:4", 500)
    assert.is_true(figures.distances(rows) <= 9 and figures.clustering(rows) < 0.015)
  end)

  it("small-world keeps the triangles of a lattice, and shortens its paths", function()
    local lattice, world = rows_of("small-world:4:0", 400), rows_of("small-world", 400)
    assert.same({ 100, 0.5 }, { figures.distances(lattice), figures.clustering(lattice) })
    assert.is_true(figures.distances(world) < 25 and figures.clustering(world) > 0.3)
  end)

  it("watts-strogatz keeps (1 - p)^3 of the triangles, and moves links of the ring too", function()
    assert.same(rows_of("small-world:10:0", 400), rows_of("watts-strogatz:10:0", 400))
    local rows = rows_of("watts-strogatz:10:0.1", 400)
    assert.near(2 / 3 * 0.9 ^ 3, figures.clustering(rows), 0.03)
    assert.equal(10, figures.degree(rows).mean)
    local moved = 0
    for i = 1, 399 do
      moved = moved + (require("sim.base.lists").contains(rows[i], i + 1) and 0 or 1)
    end
    assert.near(40, moved, 15)
  end)

  it("scale-free has hubs, and clusters depend on theirs", function()
    local degree = figures.degree(rows_of("scale-free:2", 500))
    assert.is_true(degree.min == 2 and degree.max > 30)
    assert.same({ 1, 2, 3, 4, 5 }, figures.cut_nodes(rows_of("clusters:5", 60)))
  end)

  it("refuses wrong parameters", function()
    for name, hint in pairs({ ["random:1"] = "DEGREE is a whole number from 2",
      ["random:"] = "DEGREE", ["random:4:4"] = "expected random:DEGREE", ["tree:2.5"] = "whole",
      ["small-world:5"] = "an even number", ["small-world:4:2"] = "CHANCE is a number from 0 to 1",
    }) do
      assert.matches(hint, select(2, graph.kind(name)), 1, true)
      assert.error_matches(function() topology.build(name, { "a" }) end, hint, 1, true)
    end
  end)
end)

describe("the figures of a graph", function()
  it("agree with a search from each node, and with taking each node away", function()
    local random = random_graphs.stream(7)
    for _, count in ipairs({ 2, 25, 64, 65, 140, 256, 257, 300 }) do
      local links = {}
      for i = 1, count + 5 do
        links[i] = { random(count), random(count) }
      end
      local rows = rows_of_links(count, links)
      local longest, sum, paths, cut = 0, 0, 0, {}
      for from = 1, count do
        for to, hops in pairs(topology.path_lengths(rows, from)) do
          longest, sum, paths = math.max(longest, hops), sum + hops, paths + (to ~= from and 1 or 0)
        end
        local rest = require("sim.base.lists").filter(links, function(link)
          return link[1] ~= from and link[2] ~= from
        end)
        if figures.part_count(rows_of_links(count, rest)) > figures.part_count(rows) + 1 then
          cut[#cut + 1] = from
        end
      end
      assert.same({ longest, sum / paths }, { figures.distances(rows) })
      assert.same(cut, figures.cut_nodes(rows))
    end
  end)

  it("agree with a count of the linked pairs among each node's neighbours", function()
    for _, name in ipairs({ "scale-free:4", "random:12", "clusters:3:5", "total", "star" }) do
      local rows, sum = rows_of(name, 40), 0
      for _, row in ipairs(rows) do
        local linked = 0
        for _, a in ipairs(row) do
          for _, b in ipairs(row) do
            linked = linked + (require("sim.base.lists").contains(rows[a], b) and 1 or 0)
          end
        end
        sum = sum + linked / math.max(1, #row * (#row - 1))
      end
      assert.equal(sum / #rows, figures.clustering(rows), name)
    end
  end)

  it("count a link once, whichever end lists it and however often", function()
    local rows = figures.rows({ { 3, 1, 2, 3 }, { 1 }, {}, { 4 }, { 3 } })
    assert.same({ { 2, 3 }, { 1 }, { 1, 5 }, {}, { 3 } }, rows)
    assert.same({ 3, 2 }, { figures.link_count(rows), figures.part_count(rows) })
    assert.error_matches(function() figures.rows({ { 2 } }) end, "no such node")
  end)

  it("are zero without links", function()
    local rows = figures.rows({ {}, {} })
    assert.same({ 0, 0 }, { figures.distances(rows) })
    assert.same({ 0, {} }, { figures.clustering(rows), figures.cut_nodes(rows) })
  end)

  it("let their caller stop the clustering of a dense graph", function()
    assert.error_matches(function()
      figures.clustering(rows_of("total", 320), function() error("stopped") end)
    end, "stopped")
  end)

  it("let their caller stop within the first search of a long line", function()
    local calls = 0
    assert.error_matches(function()
      figures.distances(rows_of("line", 40000), function(done)
        calls = calls + 1
        assert(calls < 3, "stopped after " .. done .. " nodes")
      end)
    end, "stopped after 0 nodes")
  end)

  it("are exact for 10,000 nodes", function()
    local rows = rows_of("ring", 10000)
    assert.equal(10000, figures.source_count(rows))
    assert.same({ 5000, 5000 * 5000 / 9999 }, { figures.distances(rows) })
  end)

  it("are exact for a large graph of small parts, which a sample would miss", function()
    assert.same({ 2, 8 / 6 }, { figures.distances(rows_of_links(12000, { { 7, 8 }, { 8, 9 } })) })
  end)

  it("estimate the paths of a larger graph from a sample", function()
    local rows = rows_of("line", 20000)
    local diameter, mean = figures.distances(rows)
    assert.equal(256, figures.source_count(rows))
    assert.equal(19999, diameter)
    assert.near(20001 / 3, mean, 7)
  end)

  it("follow a line of 100,000 nodes", function()
    assert.equal(99998, #figures.cut_nodes(rows_of("line", 100000)))
  end)
end)
