-- #slow
local lookahead = require "sim.shrink.lookahead"
local options = require "sim.options"
local shrinker = require "sim.shrink"
local trial = require "sim.shrink.trial"

local RUNS = {
  { "challenges/broadcast_3b.lua", "--nemesis", "partition", "--rate", "20", "--time-limit", "3" },
  { "tests/sim/broken/kafka_apart.lua", "-w", "kafka", "--node-count", "2", "--rate", "20",
    "--time-limit", "2" },
}

describe("shrinking on several threads", function()
  local saves_time, run, runs_here = lookahead.saves_time, trial.run, 0

  setup(function()
    lookahead.saves_time = function() return true end
    trial.run = function(...)
      runs_here = runs_here + 1
      return run(...)
    end
  end)

  teardown(function()
    lookahead.saves_time, trial.run = saves_time, run
  end)

  local function shrink(words, threads)
    runs_here = 0
    local shrunk = shrinker.run(options.describe(words),
      { given = {}, args = {}, faults = { "partition" }, threads = threads },
      { step = function() end, clear = function() end })
    return assert(shrunk), runs_here
  end

  for _, words in ipairs(RUNS) do
    it("gives the result of one thread, which runs fewer tests itself: " .. words[1], function()
      local alone, all = shrink(words, 1)
      local together, some = shrink(words, 3)
      assert.same(alone, together)
      assert.is_true(some < 0.75 * all, ("%d of %d"):format(some, all))
    end)
  end
end)
