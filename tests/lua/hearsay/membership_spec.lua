-- #slow
-- hearsay.membership: the views stay small, symmetric and connected, and gossip runs over them.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"
local topology = require "hearsay.topology"

local SCRIPT = [[
local node = require "hearsay"
local parameters = node.parameters({ policy = "flood" }, ...)
local view = require("hearsay.membership").start()
local spread = view:serve(require("hearsay.gossip").start(parameters))
local up = 0
view:on_change(function(_, is_up) up = up + (is_up and 1 or -1) end)
node.on("views", function()
  return { type = "views_ok", active = view.neighbours, passive = view.passive, up = up }
end)
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)
node.on("read", function() return { type = "read_ok", messages = spread.values } end)
]]

local function with_cluster(count, fn)
  bench.with_script(SCRIPT, function(path)
    local nodes = testing.start(path, { nodes = count, latency = 20 })
    nodes:run(10)
    fn(nodes, testing.ids(count))
  end)
end

-- Checks the views of these nodes, and returns their graph.
local function check(nodes, ids)
  local graph, links = {}, {}
  for _, id in ipairs(ids) do
    local views, is_known = nodes:ask(id, { type = "views" }), { [id] = true }
    assert(#views.active <= 5 and #views.passive <= 30 and views.up == #views.active, id)
    for _, list in ipairs({ views.active, views.passive }) do
      for _, other in ipairs(list) do
        assert(not is_known[other], id .. " has " .. other .. " twice")
        is_known[other] = true
      end
    end
    graph[id] = views.active
    for _, other in ipairs(views.active) do
      links[id .. " " .. other] = true
    end
  end
  for link in pairs(links) do
    assert(links[link:gsub("(%S+) (%S+)", "%2 %1")], link .. " has one direction")
  end
  assert(topology.diameter(graph) < math.huge, "the graph is not connected")
  return graph
end

describe("hearsay.membership", function()
  it("forms a random graph in which nearly all views are full", function()
    with_cluster(100, function(nodes, ids)
      local graph = check(nodes, ids)
      assert.is_true(topology.edges(graph) >= 240)
      assert.is_true(topology.diameter(graph) <= 6)
    end)
  end)

  it("works with one, two and three nodes", function()
    for count = 1, 3 do
      with_cluster(count, function(nodes, ids)
        assert.equal(count * (count - 1) // 2, topology.edges(check(nodes, ids)))
      end)
    end
  end)

  it("heals when four fifths of the nodes crash, and takes them back", function()
    with_cluster(60, function(nodes, ids)
      for i = 1, 48 do
        nodes:kill(ids[i])
      end
      nodes:run(40)
      check(nodes, table.move(ids, 49, 60, 1, {}))
      for i = 1, 48 do
        nodes:start(ids[i])
      end
      nodes:run(30)
      check(nodes, ids)
    end)
  end)

  it("joins the sides of a long partition", function()
    with_cluster(30, function(nodes, ids)
      nodes:cut(table.move(ids, 1, 15, 1, {}), table.move(ids, 16, 30, 1, {}))
      nodes:run(60)
      check(nodes, table.move(ids, 1, 15, 1, {}))
      nodes:heal()
      nodes:run(10)
      check(nodes, ids)
    end)
  end)

  for _, policy in ipairs({ "flood", "push", "batch", "plumtree", "push_pull", "anti_entropy" }) do
    it("carries the policy " .. policy, function()
      bench.with_script(SCRIPT, function(path)
        local run = bench.valid(path .. " policy=" .. policy,
          "-w broadcast --node-count 24 --rate 10 --time-limit 3 --latency 10 --warm-up 8")
        assert.is_true(run.results.spread.graph.links <= 24 * 5 / 2 + 6)
      end)
    end)
  end

  it("lets push give up a neighbour that has crashed", function()
    bench.with_script(SCRIPT, function(path)
      local run = bench.run(path .. " policy=push", "-w broadcast --node-count 12 --rate 10 "
        .. "--time-limit 3 --warm-up 8 --faults crash:n5@0-3", function(world) world:journal() end)
      local last_us
      for time in run.journal:gmatch('"time":(%d+),"event":"send"[^\n]*"n5"[^\n]*"type":"push"') do
        last_us = tonumber(time) - run.start_us
      end
      assert.is_true(last_us < 5e6)
      assert.equal(1, run.results.spread["reached-fraction"])
    end)
  end)

  it("refuses a wrong option at the script's line", function()
    local _, why = bench.try('require("hearsay.membership").start { active = 1 }\n')
    assert.truthy(why:find(":2: membership.start: active must be a number from 2", 1, true), why)
  end)
end)

describe("Plumtree over HyParView", function()
  local VARIANT = "challenges/variants/broadcast_hyparview.lua"
  local OPTIONS = "--node-count 40 --rate 2 --time-limit 15 --latency 20 --warm-up 10 "

  it("floods its first value, and then needs one copy a node", function()
    local by_value = bench.valid(VARIANT, OPTIONS).results.spread["redundancy-by-value"]
    assert.equal(1, by_value["0.5"])
    assert.near(4, by_value["1"], 0.2)
    assert.near(4, bench.valid(VARIANT .. " prune=false", OPTIONS).results.spread.redundancy, 0.2)
  end)

  it("reaches all that are left when a fifth crash", function()
    local run = bench.run(VARIANT, OPTIONS .. "--faults crash:20%@5-15")
    assert.equal(1, run.results.spread["reached-fraction"])
  end)

  it("loses nothing in partitions, nor where messages are lost, doubled or late", function()
    for seed, faults in ipairs({ "partition", "loss,duplicate,reorder" }) do
      bench.valid(VARIANT, ("--node-count %d --rate 20 --time-limit 12 --latency 50 --nemesis %s "
        .. "--nemesis-interval 4 --seed %d"):format(6 * seed, faults, seed))
    end
  end)
end)

describe("a view of two neighbours", function()
  it("warns that it splits", function()
    local function warnings(active)
      return bench.run(SCRIPT:gsub('membership"%).start%(%)', 'membership").start({ active = '
        .. active .. " })"), "--node-count 8 --time-limit 1").warnings
    end
    assert.matches("with active = 2 the views .* split", warnings(2)[1].text)
    assert.same({}, warnings(3))
  end)
end)
