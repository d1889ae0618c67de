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

  it("pays for no wait for late values, unless the bug has needed one", function()
    local function work_of_lost_values(max_wait)
      return require("sim.shrink.trial").run(options.describe({ "challenges/broadcast_3b.lua",
        "--node-count", "2", "--time-limit", "1", "--faults", "partition:n1@0-1", "--recovery",
        "60" }), false, max_wait)
    end
    local brief, whole = work_of_lost_values(0), work_of_lost_values()
    assert.same({ true }, { brief.run.was_hurried, whole.run.was_hurried })
    assert.equal(whole.found.code, brief.found.code)
    assert.is_true(brief.work < whole.work)
  end)

  it("is renewed only by a full refund", function()
    run_once()
    trials:refund(0.5)
    assert.is_false(trials:has_budget(TINY))
    trials:refund(1)
    assert.is_true(trials:has_budget(TINY))
  end)
end)

describe("the result of shrinking", function()
  local shrinker = require "sim.shrink"

  -- Shrinks a run of about 300 generated operations. Each trial costs `work`, if that is given.
  local function shrink(work)
    local trial = require "sim.shrink.trial"
    local run = trial.run
    finally(function() trial.run = run end)
    function trial.run(...)
      local tried = run(...)
      tried.work = work or tried.work
      return tried
    end
    return shrinker.run(options.describe({ "challenges/broadcast_3a.lua", "--node-count", "2",
      "--rate", "100", "--time-limit", "3", "--seed", "1" }),
      { given = {}, args = {}, faults = {} }, { clear = function() end, step = function() end })
  end

  it("says that the budget ran out while the load was still generated", function()
    local found = shrink(1000000)
    assert.is_true(found.operations > 40)
    assert.same({ true, false }, { found["out-of-budget"], found.minimal })
    assert.matches(" shrink challenges/broadcast_3a.lua .*%-%-operations", found["go-on"])
    assert.is_nil(found.unfinished)
  end)

  it("names no limit if the budget was enough", function()
    local found = shrink()
    assert.is_true(found.minimal)
    assert.is_nil(found["out-of-budget"] or found["go-on"])
  end)
end)
