-- #slow
-- Each gossip policy: what it costs, how late values are, and which faults it survives.

local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

local N, HOP = 9, 0.1

-- Upper bounds: `seconds` and `messages` for a single value; `load`, messages a value under load;
-- `idle`, messages a second without values; `heals`, seconds to recover from a fault. A policy
-- without `heals` survives no faults. `seeds`: runs of each fault, by default 3. `closing`: the
-- messages with which all nodes check, once after a pause, that no value is stranded.
local POLICIES = {
  { "flood", graph = "grid", seconds = 4 * HOP, messages = 2 * 12 - 8, load = 16 },
  { "push", graph = "grid", seconds = 4 * HOP, messages = 48, load = 5, heals = 4 },
  { "hub window=0.3", seconds = 0.32 + 2 * HOP, messages = 16, load = 1.1, heals = 8,
    closing = 3 * (N - 1) },
  { "hub window=1.5", seconds = 1.52 + 2 * HOP, messages = 16, load = 0.25, heals = 20,
    closing = 5 * (N - 1) }, -- a leaf may ask twice before the next round
  { "direct", seconds = HOP, messages = 16, load = 8.1, heals = 3, closing = 6 * N },
  { "direct window=0.2", seconds = 0.2 + HOP, messages = 16, load = 3.9, heals = 3,
    closing = 6 * N },
  { "anti_entropy window=0.3", seconds = 2, messages = 400, load = 2, heals = 10, idle = N / 0.3 },
  { "batch window=0.3", graph = "grid", seconds = 4 * (0.33 + HOP), messages = 48, load = 1.7,
    heals = 5, seeds = 1 },
  { "push_pull window=0.3", seconds = 2, messages = 750, load = 1.3, heals = 10,
    idle = 2 * N / 0.3, seeds = 1 },
  { "plumtree", graph = "grid", seconds = 4 * HOP, messages = 72, load = 8.7, heals = 8,
    seeds = 2 },
}

local function fault(name, part)
  return function(g) g.world:fault(name, part) end
end

-- Network faults that last while clients add values.
local FAULTS = {
  ["a partition"] = function(g)
    g:cut({ "n0", "n1", "n2", "n4" }, { "n3", "n5", "n6", "n7", "n8" })
  end,
  ["a node alone"] = function(g) g:isolate("n0") end,
  ["links that work one way"] = function(g, random)
    for _ = 1, N do
      g.world:cut(g.ids[random:upto(N)], g.ids[random:upto(N)])
    end
  end,
  ["a long partition"] = function(g)
    g:isolate("n4")
    g:add("n4")
    g:run(60)
  end,
  ["loss"] = fault("loss", 0.3),
  ["doubled messages"] = fault("duplicate", 0.5),
  ["messages out of order"] = fault("reorder", 0.5),
}

for _, policy in ipairs(POLICIES) do
  local function start(seed)
    return gossip_lab.start(policy[1], {
      nodes = N, latency = 1000 * HOP, graph = policy.graph, seed = seed,
    })
  end

  describe(policy[1], function()
    it("brings a value everywhere in time, at its price", function()
      local g = start()
      g:run(7) -- the nodes greet each other
      for i = 1, 10 do
        g:sent()
        g:add("n" .. i % N)
        local seconds = g:settle(10)
        assert(seconds <= 1.02 * policy.seconds + 0.006, seconds)
        g:run(12 - seconds)
        local messages = #g:sent()
        assert(messages <= policy.messages, messages)
      end
      g:load(randoms.stream(1, "load"), 10, 50)
      local messages = #g:sent() / 500
      assert(messages <= policy.load, messages)
    end)

    it("takes values of any kind, once each", function()
      local g = start()
      for i, value in ipairs({ 1, 1.0, "1", true, { 1 }, { a = { 2 } }, "é", math.maxinteger }) do
        g:add("n" .. i % 3, value)
      end
      g:settle(5)
      assert.is_false(g:ask("n8", { type = "add", value = "é" }).is_new)
    end)

    for what, begin in pairs(policy.heals and FAULTS or {}) do
      for seed = 1, policy.seeds or 3 do
        local tier = seed == 1 and "" or (", with seed %d #full"):format(seed)
        it("loses nothing in " .. what .. ", and then falls silent" .. tier, function()
          local g, random = start(seed), randoms.stream(seed, "load")
          for _ = 1, 2 do
            g:load(random, 2, 8)
            begin(g, random)
            g:load(random, 1 + 4 * random:unit(), 8)
            g:heal()
            for _, name in ipairs({ "loss", "duplicate", "reorder" }) do
              g.world:fault(name, 0)
            end
          end
          g:settle(policy.heals)
          g:run(10)
          g:sent()
          if policy.closing then
            g:run(20)
            local messages = #g:sent()
            assert(messages <= policy.closing, messages)
          end
          g:run(20)
          local idle = 20 * (policy.idle or 0)
          assert.near(idle, #g:sent(), 0.2 * idle)
        end)
      end
    end

    if policy.heals then
      it("gives a restarted node all values, as soon as somebody has a new one", function()
        for seed = 1, 3 do
          local g, id = start(seed), "n" .. 3 * seed - 3
          for _, other in ipairs(g.ids) do
            g:add(other)
          end
          g:settle(10)
          g:run(4)
          g:restart(id)
          for _, other in ipairs(g.ids) do
            g:add(other)
          end
          if policy[1]:find("direct") then
            g.count = g.count - 1 -- nobody repeats the value that it took from a client itself
          end
          g:settle(policy.heals)
        end
      end)
    end
  end)
end

it("direct keeps its messages short when only one node gets values", function()
  local g = gossip_lab.start("direct", { nodes = 2, latency = 1000 * HOP })
  g:load(randoms.stream(1, "load"), 10, 50, { "n0" })
  for _, message in ipairs(g:sent()) do
    assert(#message.body.values < 100, #message.body.values)
  end
end)

it("direct collects the last confirmations at the first node", function()
  local g = gossip_lab.start("direct", { nodes = N, latency = 1000 * HOP })
  g:tell("n0", { type = "receipts", list = { { from = "n1", to = "n0" } } }) -- malformed
  for _, id in ipairs(g.ids) do
    g:add(id)
  end
  g:settle(1)
  g:sent()
  g:run(10)
  assert(#g:sent() <= 4 * (N - 1))
  assert.is_nil(g:log("n0"):find("traceback"))
end)

describe("gossip.start", function()
  it("refuses unknown policies and options, at the caller's line", function()
    for call, expected in pairs({
      ['policy = "plumtrees"'] = "expected a policy (flood, push, batch, plumtree, hub, direct, "
        .. "push_pull, anti_entropy, rumor, gossipsub), not plumtrees",
      ["window = 1"] = "expected a policy (flood, push, batch, plumtree, hub, direct, push_pull, "
        .. "anti_entropy, rumor, gossipsub), not nil",
      ['policy = "hub", widow = 1'] = "unknown option widow; known are durable, hurry, margin, "
        .. "name, policy, retry, timeout, topology, window",
      ['policy = "batch", jitter = 1'] = "jitter must be a number from 0 and below 1, got 1",
      ['policy = "hub", window = 0'] = "window must be a number above 0, got 0",
    }) do
      local cluster, message = testing.load(
        ('local gossip = require "hearsay.gossip"\nlocal s = gossip.start { %s }'):format(call),
        { nodes = { "n0" } })
      assert.is_nil(cluster)
      assert.matches(":2: gossip.start: " .. expected, message, 1, true)
    end
  end)
end)
