-- #slow
-- The true figures of a run, held against theory and against programs that could fool them.

local bench = dofile("tests/helpers/bench.lua")
local topology = require "hearsay.topology"

local FLOOD = "challenges/broadcast_3b.lua"

-- The part of a script that answers clients. `give(value)` takes a value; `values` has them all.
local CLIENTS = [[
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg) give(msg.body.message) return { type = "broadcast_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
]]

local function script(text)
  return 'local values, give = require("hearsay.seen").new()\n' .. text .. CLIENTS
end

-- A script that sends each value to all others as `encode` makes it, and reads it with `decode`.
local function direct(encode, decode)
  return script(([[
local count = 0
function give(v)
  values:add(v)
  count = count + 1
  for _, id in ipairs(node.peers) do node.send(id, %s) end
end
node.on("news", function(msg) local body = msg.body; values:add(%s) end)
]]):format(encode, decode))
end

local function spread_of(...)
  return bench.valid(...).results.spread
end

describe("the true figures agree with theory:", function()
  for _, name in ipairs({ "line", "grid", "tree3", "random:3", "scale-free:1", "clusters:3" }) do
    it("flooding a " .. name .. " takes each source's eccentricity times the latency", function()
      local run = bench.valid(FLOOD, "--node-count 30 --rate 20 --time-limit 3 --latency 50 "
        .. "--topology " .. name)
      local graph, hops = topology.build(name, run.opts.nodes), {}
      for _, op in ipairs(run.history) do
        if op.f == "broadcast" then
          local farthest = 0
          for _, length in pairs(topology.path_lengths(graph, op.node)) do
            farthest = math.max(farthest, length)
          end
          hops[#hops + 1] = farthest
        end
      end
      local spread, expected = run.results.spread, require("sim.base.stats").distribution(hops)
      assert.same(expected, spread.hops)
      for point, count in pairs(expected) do
        assert.equal(50 * count, spread["all-ms"][point])
      end
      assert.near((2 * topology.edges(graph) - 29) / 29, spread.redundancy, 1e-9)
      assert.same({ name, #hops, 1 },
        { spread.graph.name, spread["value-count"], spread["reached-fraction"] })
    end)
  end

  it("a tree has no redundancy, and half of it has a value before all do", function()
    local spread = spread_of(FLOOD, "--node-count 40 --rate 20 --time-limit 2 --latency 10 "
      .. "--topology tree")
    assert.equal(1, spread.redundancy)
    assert.equal(1, spread["redundancy-by-value"]["1"])
    assert.is_true(spread["half-ms"]["0.5"] < spread["all-ms"]["0.5"])
  end)

  it("push gossip takes about log2 n + ln n rounds", function()
    local spread = spread_of(script([[
local ROUND, fresh = 0.1, {} -- fresh: {value, when it came}, pushed for 25 rounds
function give(v)
  if values:add(v) then fresh[#fresh + 1] = { v, node.now() } end
end
node.on("push", function(msg) give(msg.body.value) end)
node.on_init(function()
  node.every(ROUND, function()
    for _, entry in ipairs(fresh) do
      local age = node.now() - entry[2]
      if age < 25 * ROUND then
        node.send(node.peers[node.random(#node.peers)], { type = "push", value = entry[1] })
      end
    end
  end)
end)
]]), "-w broadcast --node-count 256 --rate 10 --time-limit 3 --latency 50 --no-head-of-line")
    -- A value waits half a round for its node's timer and travels for half a round.
    local rounds = math.log(256, 2) + math.log(256)
    assert.near(rounds, spread["all-ms"]["0.5"] / 100, 0.15 * rounds)
  end)

  it("a hub's time to send follows from its bandwidth", function()
    bench.with_script("return { latency = 20, bandwidth = { default = 8000, n0 = 80 } }",
      function(path)
        local run = bench.valid(FLOOD, "--node-count 21 --topology star --rate 1 --operations 6 "
          .. "--payload 100kB --time-limit 20 --seed 2 --network " .. path)
        local spread = run.results.spread
        -- 100 kB take 10 ms at the hub and 0.1 ms at a leaf. The hub sends 19 copies of a leaf's.
        assert.near(0.1 + 20 + 19 * 10 + 20, spread["all-ms"]["1"], 0.2)
        assert.near(20 * 100060, spread["bytes-per-value"], 20 * 10)
        assert.equal("n0", spread["node-bytes"].node)
        assert.near(20, spread["node-bytes"].busiest / spread["node-bytes"].median, 0.01)
        assert.same({ 20 * spread["value-count"], spread["value-count"] },
          { spread["node-messages"].busiest, spread["node-messages"].median })
      end)
  end)
end)

describe("values are followed", function()
  local OPTIONS = "-w broadcast --node-count 6 --rate 30 --time-limit 3 --latency 40"

  for name, text in pairs({
    ["beside counters"] = direct('{ type = "news", value = v, count = count, hop = 0, at = { 0 } }',
      "body.value"),
    ["as keys"] = direct('{ type = "news", set = { [tostring(v)] = true } }',
      "tonumber((next(body.set)))"),
    ["in tuples"] = direct('{ type = "news", list = { { 1000 + count, v } } }', "body.list[1][2]"),
    ["in objects by node"] = direct('{ type = "news", by = { [node.id] = { v } } }',
      "body.by[msg.src][1]"),
    ["as floats"] = direct('{ type = "news", value = v + 0.0 }', "math.tointeger(body.value)"),
  }) do
    it(name, function()
      local spread = spread_of(text, OPTIONS)
      assert.same({ 40, 40, 1, 1, "total" }, { spread["all-ms"]["0"], spread["all-ms"]["1"],
        spread.hops["1"], spread.redundancy, spread.graph.name })
    end)
  end

  it("past announcements, which reads show to be no more than that", function()
    local text = script([[
function give(v)
  values:add(v)
  for _, id in ipairs(node.peers) do node.send(id, { type = "have", ids = { v } }) end
end
node.on("have", function(msg)
  values:add(node.rpc(msg.src, { type = "want", id = msg.body.ids[1] }).value)
end)
node.on("want", function(msg) return { type = "want_ok", value = msg.body.id } end)
]])
    local spread = spread_of(text, OPTIONS)
    assert.same({ 120, 120, 1 },
      { spread["all-ms"]["0"], spread["all-ms"]["1"], spread.redundancy })
    assert.is_nil(spread_of(text, "-w broadcast --rate 0.5 --time-limit 12 --latency 1")["all-ms"])
  end)

  for name, text in pairs({
    strings = direct('{ type = "news", text = "v" .. v }', "tonumber(body.text:sub(2))"),
    ["other numbers"] = direct('{ type = "news", code = v + 1 }', "body.code - 1"),
  }) do
    it("or the figures are left out, as for " .. name, function()
      local spread = spread_of(text, OPTIONS)
      assert.same({}, { spread["all-ms"], spread["half-ms"], spread.hops, spread.redundancy })
      assert.is_true(spread["bytes-per-value"] > 5 * 40)
      local warnings = bench.valid(text, OPTIONS .. " --payload 1kB").warnings
      assert.equal("payload", warnings[1].kind)
    end)
  end

  it("in sets too, and not in other workloads", function()
    assert.is_table(spread_of("challenges/g_set.lua",
      "-w g-set --rate 20 --time-limit 2")["all-ms"])
    assert.is_nil(spread_of("challenges/echo_1.lua", "--time-limit 1"))
    assert.equal("payload",
      bench.run("challenges/echo_1.lua", "--time-limit 1 --payload 1kB").warnings[1].kind)
  end)
end)

describe("under faults", function()
  local OPTIONS = "--node-count 10 --rate 20 --time-limit 3 --latency 10 "

  it("a value that misses nodes has no time to all of them", function()
    local spread = bench.run(FLOOD, OPTIONS .. "--topology ring --faults partition:n4@0-3")
      .results.spread
    assert.is_nil(spread["all-ms"])
    assert.is_number(spread["half-ms"]["0.5"])
    assert.is_true(spread["incomplete-count"] > 0 and spread["reached-fraction"] <= 0.9)
  end)

  it("nodes that are down do not count", function()
    local spread = bench.run(FLOOD, OPTIONS .. "--topology ring --faults crash:n4@0-3")
      .results.spread
    assert.same({ 1, 0, 80 },
      { spread["reached-fraction"], spread["incomplete-count"], spread["all-ms"]["1"] })
  end)
end)

describe("a run names the graph that its messages used:", function()
  for name, words in pairs({
    star = "challenges/broadcast_3e.lua",
    tree4 = "challenges/variants/broadcast_tree4_queue.lua",
    grid = FLOOD,
    ["random:3"] = "challenges/variants/broadcast_buffered.lua graph=random:3",
    ["own graph"] = "tests/sim/programs/own_ring.lua",
  }) do
    it(name, function()
      local run = bench.valid(words, "--node-count 25 --rate 50 --time-limit 3")
      assert.equal(name, run.results.spread.graph.name)
      local screen = require("sim.show.screen").render(run, {}):gsub(" in a ", " · ")
      assert.matches("25 nodes · " .. (name == "total" and "fully connected" or name) .. " · ",
        screen, 1, true)
    end)
  end
end)
