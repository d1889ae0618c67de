-- #slow
-- Challenge 5c: replicated logs without coordination, and the variant that has them on disk.

local bench = dofile("tests/helpers/bench.lua")
local kafka_lab = dofile("tests/helpers/kafka_lab.lua")
local testing = require "hearsay.testing"

local SCRIPT = "challenges/kafka_5c.lua"
local DURABLE = "challenges/variants/kafka_5c_durable.lua"
local TASK = "--node-count 2 --rate 1176 --concurrency 2n --time-limit 20 " -- 1,000 a second
local FAULTS = "--node-count 3 --rate 100 --concurrency 2n --time-limit 20 --latency 20 "

describe("kafka_5c", function()
  for _, faults in ipairs({ "", "--nemesis partition" }) do
    it("answers everything for 0.02 server messages an operation " .. faults, function()
      local run = bench.valid(SCRIPT, TASK .. faults)
      bench.at_most(0.02, run.results.net.servers["msgs-per-op"], "messages per operation", run)
      assert.equal(1, kafka_lab.available(run))
      if faults == "" then
        bench.at_most(250, kafka_lab.lag(run, "1"), "the lag", run)
      end
    end)
  end

  for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, 2 } }) do
    it("survives loss, duplicates, late messages and pauses" .. tier, function()
      for seed = seeds[1], seeds[2] do
        bench.valid(SCRIPT, FAULTS .. "--nemesis partition,loss,duplicate,reorder --seed " .. seed)
        bench.valid(SCRIPT, FAULTS .. "--nemesis one-way,pause,spike,skew --seed " .. seed)
      end
    end)
  end
end)

for _, script in ipairs({ SCRIPT, DURABLE }) do
  describe(script, function()
    it("refuses malformed requests", function()
      kafka_lab.refuses_what_is_malformed(script, 2)
    end)

    it("has committed offsets that grow", function()
      kafka_lab.commits_grow(script, 3)
    end)

    it("takes messages while a node is paused from the start", function()
      local nodes = testing.start(script, { nodes = 3 })
      if script == DURABLE then
        nodes:run(1) -- empty disks wait for all nodes; kafka_recovery_spec.lua tests that
      end
      nodes:pause("n2")
      kafka_lab.send(nodes, "n0", "a", { 1, 2 })
      kafka_lab.send(nodes, "n1", "a", { 3 })
      assert.same({}, (kafka_lab.poll(nodes, "n0", "a"))) -- n2 may still take earlier ones
      nodes:resume("n2")
      nodes:run(2)
      for _, id in ipairs(nodes.ids) do
        assert.equal(3, #kafka_lab.poll(nodes, id, "a"))
      end
    end)

    it("shows messages of both sides in one order after a partition", function()
      local nodes = testing.start(script, { nodes = 3 })
      nodes:run(1)
      nodes:isolate("n2")
      kafka_lab.send(nodes, "n0", "a", { 1, 2, 3 })
      nodes:run(5)
      assert.same({}, (kafka_lab.poll(nodes, "n1", "a")))
      kafka_lab.send(nodes, "n2", "a", { 4 }) -- at a lower offset than 3
      nodes:heal()
      nodes:run(2)
      local messages, offsets = kafka_lab.poll(nodes, "n0", "a")
      assert.same({ 4, 3 }, { #messages, messages[4] })
      assert(offsets[4] < 15, offsets[4])
      for _, id in ipairs(nodes.ids) do
        assert.same({ messages, offsets }, { kafka_lab.poll(nodes, id, "a") })
      end
      nodes:journal()
      nodes:run(60)
      assert.same({}, nodes:sent()) -- there is no news
    end)
  end)
end
