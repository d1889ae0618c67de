-- How ./sim explore judges the run of a seed.

local bench = dofile("tests/sim/bench.lua")
local options = require "sim.options"
local plans = require "sim.explore.plan"
local sweep = require "sim.batch.sweep"
local traits = require "sim.explore.traits"

-- Runs a script with some seeds; returns how many runs were valid, invalid and unknown.
local function count(script, nemesis, seeds, workload, rate)
  local opts = options.describe({ script, "--time-limit", "10", "--nemesis", nemesis,
    "--nemesis-interval", "3", "--rate", rate or "20", "-w", workload or "echo" })
  local plan = plans.new(opts, { also = {}, without = {} })
  plan.traits = traits.blank(opts)
  plan.traits.is_known = true
  local counts = { [true] = 0, [false] = 0, unknown = 0 }
  sweep.run({ task = "sim.explore.task", runs = { opts }, data = plan },
    { first = 1, count = seeds },
    function(_, outcome)
      counts[outcome.verdict.valid] = counts[outcome.verdict.valid] + 1
    end)
  return counts
end

describe("explore", function()
  for _, fault in ipairs({ "pause", "kill" }) do
    it("does not blame nodes that could not answer: " .. fault, function()
      assert.same({ [true] = 20, [false] = 0, unknown = 0 },
        count("challenges/echo_1.lua", fault, 20))
    end)
  end

  it("does not blame nodes when there is nothing to judge", function()
    assert.equal(0, count("challenges/txn_6a.lua", "loss", 5, "txn-rw-register", "0.1")[false])
  end)

  it("finds wrong answers among those of paused nodes", function()
    local counts = bench.with_script([[
      local node = require "hearsay"
      node.on("echo", function(msg)
        return { type = "echo_ok", echo = node.random(20) == 1 and "" or msg.body.echo }
      end)
    ]], function(path) return count(path, "pause", 5) end)
    assert.equal(5, counts[false])
  end)
end)
