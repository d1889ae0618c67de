local options = require "sim.options"
local trials_of = require "sim.shrink.trials"

describe("the shrinker's budget", function()
  local TINY = 1e-6 -- of the budget; any run costs more
  local trials, seed

  local function run_once()
    seed = seed + 1
    trials:try({ opts = options.describe({ "challenges/echo_1.lua", "--time-limit", "1",
      "--seed", tostring(seed) }) })
  end

  before_each(function()
    trials, seed = trials_of.new(function() end), 0
  end)

  it("is fresh inside with_budget, and has the given size", function()
    run_once()
    assert.same({ true, false }, trials:with_budget(TINY, function()
      local at_first = trials:has_budget()
      run_once()
      return { at_first, trials:has_budget() }
    end))
    assert.is_true(trials:has_budget())
    assert.is_false(trials:has_budget(TINY))
  end)

  it("does not pay for the runs inside with_budget", function()
    trials:with_budget(1, run_once)
    assert.is_true(trials:has_budget(TINY))
  end)

  it("is renewed only by a full refund", function()
    run_once()
    trials:refund(0.5)
    assert.is_false(trials:has_budget(TINY))
    trials:refund(1)
    assert.is_true(trials:has_budget(TINY))
  end)
end)
