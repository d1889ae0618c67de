-- #slow
-- The hub policy: leaves send in step with the hub, and another node takes over when it fails.

local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")
local lists = require "hearsay.internal.lists"
local randoms = require "hearsay.random"

local WINDOW, HOP = 0.3, 0.1
local ROUND = 1.02 * (WINDOW + 0.02 + 2 * HOP) + 0.006 -- seconds that a value takes, as measured
local TURN = 5 -- seconds until all follow another hub, or the first one again

local function start(n, options)
  options = options or {}
  options.nodes, options.latency = n, 1000 * HOP
  return gossip_lab.start("hub window=0.3", options)
end

describe("hub", function()
  it("brings each value everywhere within a window and two hops, for one message a leaf and way",
    function()
      local g = start(6)
      g:load(randoms.stream(1, "early"), 2, 10)
      g:settle(2)
      g:sent()
      local random, last = randoms.stream(1, "load"), {}
      for _ = 1, 60 do
        g:add(g.ids[random:upto(6)])
        local seconds = g:settle(2)
        assert(seconds <= ROUND, seconds)
        g:run(random:unit() / 5)
      end
      for _, message in ipairs(g:sent()) do
        local way = message.src .. " to " .. message.dest
        assert(message.src == "n0" or message.dest == "n0", way)
        assert(message.time - (last[way] or -1) > WINDOW - 0.005, way .. " at " .. message.time)
        last[way] = message.time
      end
    end)

  it("keeps a value waiting least: leaves send just before the hub's tick", function()
    local g = start(5)
    g:load(randoms.stream(1, "early"), 2, 50)
    g:journal()
    g:load(randoms.stream(1, "load"), 10, 50)
    local arrived, ticks = nil, 0
    for _, entry in ipairs(g:journal()) do
      if entry.event == "recv" and entry.dest == "n0" then
        arrived = entry.time
      elseif entry.event == "send" and entry.src == "n0" and arrived then
        assert(entry.time - arrived < 0.03, entry.time - arrived)
        arrived, ticks = nil, ticks + 1
      end
    end
    assert(ticks > 30)
  end)

  it("misses few ticks when latencies vary: leaves send earlier", function()
    local g = gossip_lab.start("hub window=1.5",
      { nodes = 3, latency = 100, latency_dist = "uniform" })
    g:load(randoms.stream(1, "early"), 20, 10)
    local late = 0
    for _ = 1, 100 do
      g:add("n1") -- just after a round, so it is due in the next one
      late = late + (g:settle(5) > 2 and 1 or 0)
    end
    assert(late <= 5, late)
  end)

  it("hurries after an up has missed its tick, and then calms down", function()
    local g = start(4)
    local function rounds(seconds)
      g:sent()
      g:load(randoms.stream(1, "load"), seconds, 100, { "n2" })
      local count = 0
      for _, message in ipairs(g:sent()) do
        count = count + (message.dest == "n3" and 1 or 0)
      end
      return count
    end
    rounds(2)
    assert.near(2 / WINDOW, rounds(2), 1.5)
    g:add("n1")
    g:pause("n1")
    g:run(WINDOW + 0.05)
    g:resume("n1")
    assert(g:settle(2) <= 2 * HOP + 0.05)
    assert.near(3 * 2 / WINDOW, rounds(2), 3)
    rounds(10 * WINDOW)
    assert.near(2 / WINDOW, rounds(2), 1.5)
  end)

  it("hurries after an up was lost, and then calms down", function()
    local g = start(4)
    local function rounds(seconds)
      g:sent()
      g:load(randoms.stream(1, "load"), seconds, 100, { "n2" })
      return #lists.filter(g:sent(), function(message) return message.dest == "n3" end)
    end
    rounds(2)
    local lost = g:drop("n2", "n0", "hub_up")
    assert.is_true(rounds(2) >= 2 / WINDOW + 3)
    g:release(lost)
    assert.near(2 / WINDOW, rounds(2), 1.5)
  end)

  it("does not hurry for the gap that an outage leaves", function()
    local g = start(3)
    g:load(randoms.stream(1, "early"), 2, 50)
    g:cut("n2", "n0")
    g:load(randoms.stream(1, "cut"), 3 * WINDOW, 50)
    g:heal()
    g:load(randoms.stream(1, "healed"), 2, 50)
    assert.is_nil(lists.find(g:sent(), function(message) return message.body.window end))
  end)

  describe("with a window of 1.5 s", function()
    local LONG_WINDOW = 1.5
    local g
    before_each(function()
      g = gossip_lab.start("hub window=1.5", { nodes = 3, latency = 1000 * HOP })
      g:run(10)
    end)

    it("repairs a lost down to an idle leaf in the next round", function()
      local lost = g:drop("n0", "n2", "hub_down")
      g:add("n0")
      g:settle(2, { "n1" })
      g:release(lost)
      g:settle(LONG_WINDOW + 3 * HOP)
    end)

    it("does not wait for a lazy leaf while messages get lost", function()
      g:add("n1")
      g:settle(2)
      local lost_up = g:drop("n1", "n0", "hub_up")
      g:add("n1")
      g:settle(5)
      g:release(lost_up)
      g:add("n2")
      g:settle(2)
      g:run(LONG_WINDOW / 3)
      local lost_down = g:drop("n0", "n2", "hub_down")
      g:add("n0")
      g:settle(2, { "n1" })
      g:release(lost_down)
      g:settle(LONG_WINDOW + 3 * HOP)
    end)

    it("does not probe an idle leaf early while nodes are late", function()
      g:pause("n0")
      g:run(LONG_WINDOW + 0.1)
      g:resume("n0")
      local late = g:hold("n2", "n0", "hub_up")
      g:add("n0")
      g:run(2 * LONG_WINDOW)
      g:release(late)
      assert.is_nil(lists.find(g:sent(), function(message) return message.body.link_ask end))
    end)

    it("probes a paused leaf only once before it counts as lost", function()
      g:pause("n2")
      g:add("n0")
      g:settle(2, { "n1" })
      g:sent()
      g:run(2.5 * LONG_WINDOW)
      assert.equal(1, #lists.filter(g:sent(), function(message) return message.dest == "n2" end))
    end)
  end)

  it("gets a leaf's burst of large values, although nothing follows it", function()
    local g = start(2)
    g:run(3.2)
    for i = 1, 10 do
      g:add("n1", i .. ("x"):rep(3000))
      g:run(0.05)
    end
    g:settle(3)
  end)

  for what, fault in pairs({
    ["is cut off"] = { function(g) g:isolate("n0") end, function(g) g:heal() end },
    ["hears nobody"] = {
      function(g)
        for i = 1, 4 do
          g.world:cut("n0", "n" .. i)
        end
      end,
      function(g) g:heal() end,
    },
    ["is paused"] = { function(g) g:pause("n0") end, function(g) g:resume("n0") end },
    ["is killed"] = { function(g) g:kill("n0") end, function(g) g:start("n0") end },
  }) do
    it("is left for the next node while it " .. what .. ", and then followed again", function()
      for seed = 1, 3 do
        local g, others = start(5, { seed = seed }), { "n1", "n2", "n3", "n4" }
        g:load(randoms.stream(seed, "load"), 2, 10)
        g:settle(2)
        g:run(20 * (seed - 1)) -- with and without traffic
        fault[1](g)
        g:add("n3")
        g:settle(TURN, others)
        g:run(TURN)
        for _, id in ipairs(others) do
          g:add(id)
          assert(g:settle(2, others) <= ROUND)
        end
        fault[2](g)
        g:settle(TURN)
        g:load(randoms.stream(seed, "more"), TURN, 10)
        g:sent()
        g:load(randoms.stream(seed, "rounds"), 5, 10)
        for _, message in ipairs(g:sent()) do
          assert(message.src == "n0" or message.dest == "n0", message.src .. message.dest)
        end
      end
    end)
  end

  it("reaches everybody when one link works one way only", function()
    for receiver = 0, 3 do
      for sender = 0, 3 do
        if receiver ~= sender then
          local g = start(4)
          g:load(randoms.stream(1, "load"), 1, 20)
          g.world:cut("n" .. receiver, "n" .. sender)
          g:load(randoms.stream(2, "load"), 3, 20)
          -- Only n0 is before n1. Without it, n1 is heard, but hears nothing until the link works.
          g:settle(4 * TURN, receiver == 1 and sender == 0 and { "n0", "n2", "n3" } or nil)
          g:heal()
          g:load(randoms.stream(3, "load"), 4, 20)
          g:settle(TURN)
        end
      end
    end
  end)

  it("is followed although a round trip takes longer than the timeout", function()
    local g = gossip_lab.start("hub window=0.3", { nodes = 4, latency = 1200 })
    g:load(randoms.stream(1, "early"), 10, 10)
    g:sent()
    for i = 1, 3 do
      g:run(10)
      g:add("n" .. i)
    end
    for _, message in ipairs(g:sent()) do
      assert(message.src == "n0" or message.dest == "n0", message.src .. message.dest)
    end
  end)

  it("takes nothing from a node outside the cluster", function()
    local g = start(2)
    g:tell("n0", { type = "hub_up", values = { "x" }, from = 0, version = 1, session = 1, got = 0,
      next = 0, time = 0 })
    g:run(1)
    assert.equal(0, g:ask("n0", { type = "count" }).count)
    assert.equal("", g:log("n0"))
  end)

  it("can be any node, when all earlier ones are away", function()
    local g = start(6)
    g:load(randoms.stream(1, "load"), 2, 20)
    for alone = 0, 3 do
      g:isolate("n" .. alone)
      g:add("n5")
      g:settle(TURN + 2 * alone, { "n4", "n5" })
    end
    g:add("n0")
    g:heal()
    g:settle(TURN)
  end)

  it("gets all values from the others after a restart, also when nothing is new", function()
    local g = start(4)
    g:load(randoms.stream(1, "load"), 2, 20)
    g:settle(2)
    g:run(20)
    g:restart("n0")
    g:settle(TURN)
    g:restart("n2")
    g:settle(TURN)
  end)
end)
