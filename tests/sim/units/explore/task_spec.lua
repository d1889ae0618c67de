-- #slow
-- How ./sim explore judges the run of a seed.

local bench = dofile("tests/helpers/bench.lua")
local cells = require "sim.verdict.cells"
local options = require "sim.options"
local plans = require "sim.explore.plan"
local sweep = require "sim.batch.sweep"
local task = require "sim.explore.task"
local traits = require "sim.calibration.traits"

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

  describe("blames no fault", function()
    -- The outcome of a script that refuses requests if a condition holds.
    local function outcome_of(condition, fault)
      local script = ([[local node, errors, n = require "hearsay", require "hearsay.errors", 0
        node.on("generate", function()
          n = n + 1
          if %s then return nil, errors.new(11, "no") end
          return { type = "generate_ok", id = n }
        end)]]):format(condition)
      return bench.with_script(script, function(path)
        local run = bench.run(path, "--node-count 1 --rate 20 --time-limit 8 --strict "
          .. "--recovery 20 --faults " .. fault .. ":n0@1-2")
        local outcome = task.review(run, task.summarize(run))
        return outcome, cells.mark_of(outcome.verdict, outcome.aftermath, fault)
      end)
    end

    it("that has struck nothing", function()
      local outcome, mark = outcome_of("n > 50", "skew")
      assert.same({ "INVALID", "unknown" }, { outcome.verdict.mark, mark })
      assert.matches("20 s after the load", outcome.verdict.headline)
    end)

    it("for a failure that the run has without it too", function()
      local outcome, mark = outcome_of("n == 99 and error('a mistake')", "pause")
      assert.same({ "INVALID", "unknown", {} }, { outcome.verdict.mark, mark, outcome.suspects })
      assert.equal("failed", select(2, outcome_of("false", "kill")))
    end)

    it("for values that are late without it too", function()
      bench.with_script([[local node, values = require "hearsay", require("hearsay.seen").new()
        local shown = values:since(0)
        node.every(40, function() shown = values:since(0) end)
        node.on("add", function(msg) values:add(msg.body.element) return { type = "add_ok" } end)
        node.on("read", function() return { type = "read_ok", value = shown } end)]], function(path)
        local run = bench.run(path, "-w g-set --node-count 1 --time-limit 5 --recovery 60 "
          .. "--faults pause:n0@1-2 --strict")
        local outcome = task.review(run, task.summarize(run))
        assert.matches("arrived only.* Without the faults", outcome.doubt)
        assert.equal("unknown", cells.mark_of(outcome.verdict, outcome.aftermath, "pause"))
      end)
    end)

    it("for a decay, and leaves it out of the command", function()
      local outcome, mark = outcome_of("n > 50 and n % 2 == 0", "pause")
      assert.same({ "DOUBT", "unknown" }, { outcome.verdict.mark, mark })
      assert.not_matches("pause", outcome.command)
    end)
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
