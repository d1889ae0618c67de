-- #slow
-- Large clusters share their ids and topology, and long runs share their reads. Neither shows.

local bench = dofile("tests/helpers/bench.lua")
local cluster = require "sim.run.cluster"
local json = require "hearsay.json"
local layout = require "sim.options.layout"
local partition = require "sim.nemesis.partition"
local randoms = require "hearsay.random"
local reads = require "sim.base.reads"
local store = require "sim.store"

-- Each node uses the ids and the topology in another way first, and logs what it sees.
local SCRIPT = [[
local next, seen = next, require "hearsay.seen"
local function count(t)
  local n = 0
  for _ in pairs(t) do n = n + 1 end
  return n
end
local USES = {
  function() return #node.ids, #node.peers, node.ids[1], node.ids[#node.ids], node.ids[0] end,
  function() return table.concat(node.peers, " "), node.peers[#node.peers + 1], node.ids.x end,
  function() return json.encode(node.ids), json.is_array(node.peers), json.encode(node.peers) end,
  function() return next(node.ids), rawlen(node.peers), getmetatable(node.ids).__name end,
  function() return rawget(node.ids, 2), count(node.peers), select("#", table.unpack(node.ids)) end,
  function() table.sort(node.peers) return table.concat(node.peers, " ") end,
  function() table.remove(node.ids, 1) table.insert(node.ids, "x") return json.encode(node.ids) end,
  function() return seen.new():merge(node.ids), #json.array(node.peers) end,
  function(t) return json.encode(t) end,
  function(t) return json.encode(t, true), json.is_array(t), #t, t.nobody, t[1] end,
  function(t) return count(t), next(t), getmetatable(t) end,
  function(t) return (next(t)), rawget(t, "n1")[1] end,
  function(t) table.insert(t[node.id], "x") return t[node.id] == t[node.id], json.encode(t) end,
  function(t) t.n0, t.more = nil, { "x" } return json.encode(t, true) end,
  function(t) return setmetatable(t, { __call = count })(), json.is_array(t.n0) end,
}
node.on("topology", function(msg)
  print(USES[tonumber(node.id:sub(2)) % #USES + 1](msg.body.topology))
  return { type = "topology_ok" }
end)
]]

describe("a large cluster", function()
  local LARGE, HUGE, MANY = layout.LARGE, cluster.HUGE, partition.MANY

  after_each(function() layout.LARGE, cluster.HUGE, partition.MANY = LARGE, HUGE, MANY end)

  -- Returns the run as a small cluster, and as a large one.
  local function both(script, options)
    local runs = {}
    for i, limit in ipairs({ math.huge, 1 }) do
      layout.LARGE = limit
      runs[i] = bench.run(script, options, function(world) world:journal() end)
    end
    layout.LARGE = LARGE
    return table.unpack(runs)
  end

  for _, case in ipairs({
    { "grid", HUGE }, { "grid", 1, "shared" }, { "total", HUGE, "total" },
  }) do
    local topology, huge, reference = table.unpack(case)
    it("shows scripts the same ids and topology, as " .. (reference or "text"), function()
      cluster.HUGE = huge
      -- The order of pairs() over a total topology may differ, since its text was never made.
      local script = topology ~= "total" and SCRIPT
        or SCRIPT:gsub("encode%(t%)", "encode(t, true)"):gsub("next%(t%)", "type(next(t))")
      local small, large = both(script,
        "-w broadcast --node-count 30 --rate 0 --time-limit 1 --topology " .. topology)
      for _, id in ipairs(small.opts.nodes) do
        assert.truthy(small.world:log(id):find("^[^\n]+\n"), id)
        assert.is_nil(small.world:log(id):match("traceback"))
        assert.equal(small.world:log(id), large.world:log(id))
      end
      assert.equal(reference, large.journal:match('"topology":%["%((%l+)%)"%]'))
    end)
  end

  it("gives a node that restarts the ids and the topology again", function()
    cluster.HUGE = 1
    local small, large = both("challenges/broadcast_3c.lua", "--node-count 12 --rate 20 "
      .. "--time-limit 4 --latency 20 --network datacenter --faults kill:n1+n2@1-2")
    assert.same(small.history, large.history)
  end)

  it("takes a reference for what it says only if it has sent one", function()
    local _, large = both([[
node.on("topology", function()
  node.send(node.id, { type = "own", topology = { "(shared)" }, node_ids = { "(total)" } })
  return { type = "topology_ok" }
end)
node.on("own", function(msg) print(msg.body.topology[1], msg.body.node_ids[1]) end)
]], "-w broadcast --rate 0 --time-limit 1")
    assert.matches("(shared)\t(total)", large.world:log("n1"), 1, true)
  end)

  it("loses the same messages to walls as to single cuts, and stores them", function()
    local options = "--node-count 12 --rate 40 --time-limit 4 --latency 20 --topology total "
      .. "--faults partition:n0+n1+n2@0.5-2,one-way:n3+n4@1-3,cut:n5+n6/n7+n8@1.5-2.5"
    local by_links = bench.run("challenges/broadcast_3c.lua", options)
    partition.MANY = 1
    local by_walls = bench.run("challenges/broadcast_3c.lua", options)
    assert.is_true(by_links.counts.servers.received < by_links.counts.servers.sent)
    assert.equal(by_links.fingerprint, by_walls.fingerprint)
    local text = store.encode(by_walls)
    assert.is_nil(text:find('"cut":', 1, true))
    assert.same(by_links.faults, assert(store.meta(text)).faults)
  end)

  it("is cut by a few walls in each shape, and each node of a ring hears a majority", function()
    local ids = require("sim.options.node_ids").numbered(MANY + 2)
    for _, shape in ipairs({ "one", "minority_third", "majority", "majorities_ring" }) do
      local grudge = partition.draw(ids, randoms.stream(1, "test"), shape)
      assert.equal(shape == "majorities_ring" and 5 or 2, #partition.walls(grudge, ids))
      for _, id in ipairs(shape == "majorities_ring" and ids or {}) do
        assert.is_true(#grudge[id] > 0 and #grudge[id] < #ids / 2)
        assert.is_false(require("sim.base.lists").contains(grudge[id], id))
      end
    end
  end)

  it("has the same messages, and keeps the long requests out of its journal", function()
    local small, large = both("challenges/variants/broadcast_plain_rounds.lua",
      "--node-count 120 --rate 20 --time-limit 2 --latency 20 --nemesis kill")
    assert.equal(small.fingerprint, large.fingerprint)
    assert.same(small.results, large.results)
    assert.truthy(small.journal:find('"type":"topology"', 1, true))
    assert.is_nil(large.journal:find('"type":"topology"', 1, true))
  end)

  it("has the same history and traffic, although init brings the script's graph", function()
    local small, large = both("challenges/broadcast_3e.lua",
      "--node-count 120 --rate 20 --time-limit 2 --latency 20 --nemesis kill")
    assert.same(small.history, large.history)
    assert.same(small.results.net.servers, large.results.net.servers)
  end)

  it("sends each of 1,001 nodes only a reference, and lets it follow that with little code",
    function()
      local run = bench.run([[
local graph = require("hearsay.gossip").graph("given")
node.on("topology", function()
  local loaded = package.loaded
  print(graph.neighbours[1], loaded["hearsay.topology"] or loaded["hearsay.gossip.own_graph"],
    loaded["hearsay.gossip.policies"] or loaded["hearsay.gossip.start"])
  return { type = "topology_ok" }
end)
]], "-w broadcast --rate 0 --time-limit 1 --concurrency 1 --topology line --node-count 1001",
        function(world) world:journal() end)
      assert.truthy(run.journal:find('"topology":["(shared)"]', 1, true))
      assert.matches("n1\tnil\tnil", run.world:log("n0"))
    end)

  it("gives a node no more memory than a small one does", function()
    local function kilobytes(count)
      local run = bench.run([[
node.on("topology", function(msg)
  local own = { msg.body.topology[node.id], node.ids[1], node.peers[#node.peers], msg }
  if node.id == "n0" then
    collectgarbage()
    print(collectgarbage("count"), #own)
  end
  return { type = "topology_ok" }
end)
]], "-w broadcast --rate 0 --time-limit 1 --concurrency 1 --node-count " .. count)
      return tonumber(run.world:log("n0"):match("([%d.]+)\t4"))
    end
    assert.near(kilobytes(5), kilobytes(LARGE + 100), 10)
  end)
end)

describe("long reads", function()
  local function read(node, from, to, more)
    local result = json.array()
    for v = from, to, from < to and 1 or -1 do
      result[#result + 1] = v
    end
    result[more and 7 or 0] = more
    return { f = "read", outcome = "ok", node = node, result = result }
  end

  it("stay the same, whether they continue each other or not", function()
    local keep, ops, texts = reads.keeper(), {
      read("n0", 1, 2000), read("n0", 1, 3000), read("n1", 5, 2500), read("n0", 1, 2500),
      read("n0", 3000, 1), read("n0", 1, 3001, 7.0), read("n0", 1, 3002, "x"), read("n0", 1, 3003),
      read("n2", 1, 2000, json.null), read("n0", 1, 10), { f = "read", outcome = "info" },
    }, {}
    for i, op in ipairs(ops) do
      texts[i] = json.encode(op, true)
      keep(op)
    end
    for i, op in ipairs(ops) do
      assert.equal(texts[i], json.encode(reads.whole(op), true))
      assert.is_nil(op.error)
    end
  end)

  it("take little memory", function()
    local keep, ops = reads.keeper(), {}
    collectgarbage()
    local before = collectgarbage("count")
    for i = 1, 100 do
      ops[i] = read("n0", 1, 4000 + i)
      keep(ops[i])
    end
    collectgarbage()
    assert.is_true(collectgarbage("count") - before < 300) -- as lists they would take 6,400 kB
    assert.equal(4050, #ops[50].result)
  end)
end)
