-- #slow
-- The other counters: they cost what their headers say, and break where they say so.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"

local TASK = "--node-count 3 --rate 100 --time-limit 20 "
local ROUGH = TASK .. "--latency 20 --nemesis-interval 2 --nemesis "

-- Messages per operation, from and to; faults that the variant survives; and options with which it
-- gives a wrong sum within a number of seeds.
local VARIANTS = {
  cas_key = { 3.5, 5.5, survives = "loss,kill,duplicate,pause,spike" },
  key_per_node = {
    0.6, 1.3, survives = "kill,loss,reorder,duplicate,spike,pause",
    breaks = "--node-count 3 --rate 30 --time-limit 30 --nemesis-interval 2 --latency 300 "
      .. "--latency-dist exponential --nemesis kill", seeds = 40,
  },
  delta_log = {
    0.5, 4.5, survives = "loss,reorder,duplicate,spike,pause,one-way",
    breaks = ROUGH .. "kill durable=false", seeds = 3,
  },
}

for name, variant in pairs(VARIANTS) do
  local script = "challenges/variants/counter_" .. name .. ".lua"

  describe(script, function()
    it("counts right, at its price", function()
      for _, options in ipairs({ "", "--latency 50", "--nemesis partition" }) do
        local run = bench.valid(script, "-w pn-counter " .. TASK .. options)
        local messages = run.results.net.servers["msgs-per-op"]
        assert(messages >= variant[1] and messages <= variant[2], messages)
      end
    end)

    it("survives " .. variant.survives, function()
      for seed = 1, 2 do
        bench.valid(script, "-w g-counter " .. ROUGH .. variant.survives .. " --seed " .. seed)
      end
    end)

    if variant.breaks then
      it("breaks where its header says so", function()
        for seed = 1, variant.seeds do
          local run = bench.run(script, ("-w g-counter %s --seed %d"):format(variant.breaks, seed))
          if run.results.workload["valid?"] == false then
            return
          end
        end
        error("it was right with every seed")
      end)
    end
  end)
end

describe("a counter with a key for each node", function()
  it("answers an add when it is written, and adds that arrive meanwhile share a write", function()
    local nodes = testing.start("challenges/variants/counter_key_per_node.lua", { latency = 100 })
    nodes:run(1)
    nodes:sent()
    local answered = {}
    for i = 1, 3 do
      nodes.cluster:client():request("n0", { type = "add", delta = i }, 5, function()
        answered[i] = nodes:now() - 1
      end)
      nodes:run(0.05)
    end
    nodes:run(2)
    for i, seconds in ipairs({ 0.2, 0.4, 0.4 }) do
      assert.near(seconds, answered[i], 0.01)
    end
    assert.equal(6, nodes:ask("n0", { type = "read" }).value)
  end)
end)

describe("the plain counter", function()
  it("counts right under the faults that its header names", function()
    for _, faults in ipairs({ "partition", "pause,loss,duplicate,reorder" }) do
      bench.valid("challenges/variants/counter_plain.lua", "-w g-counter " .. ROUGH .. faults)
    end
  end)
end)
