-- #slow
-- #split full 34
-- The rule of hearsay.gossip.link, for every protocol of the library: while a node lacks a value
-- that it should get, a timer or a round will send that value.
--
-- Steady traffic hides a protocol that has stopped sending by mistake, since the next request wakes
-- it. So each seed goes through short storms, each of which is followed by silence (trial.lua). A
-- stranded value often needs a hundred seeds to show, so run more after you change a protocol:
--
--   SEEDS=1000 scripts/isolated busted tests/lua/protocols/silence/silence_spec.lua --filter=batch

local subjects = dofile("tests/lua/protocols/silence/subjects.lua")
local trial = dofile("tests/lua/protocols/silence/trial.lua")

local FEW_SEEDS = 1
local MORE_SEEDS = tonumber(os.getenv("SEEDS")) or 62
-- These subjects take more seeds in the landing check, since they show a link's mistakes soonest.
local SEEDS_BY_NAME = { hub = 20, ["hub with long rounds"] = 200 }

local function try_seeds(subject, first, count)
  local acknowledged = 0
  for seed = first, first + count - 1 do
    acknowledged = acknowledged + trial(subject, seed)
  end
  assert.is_true(acknowledged >= 10 * count, "the storms let too few adds succeed")
end

for _, subject in ipairs(subjects) do
  describe(subject.name, function()
    local seeds = SEEDS_BY_NAME[subject.name] or FEW_SEEDS

    it("delivers every acknowledged add in the silence after a storm", function()
      try_seeds(subject, 1, seeds)
    end)

    it("does so for more seeds #full", function()
      try_seeds(subject, seeds + 1, MORE_SEEDS)
    end)
  end)
end
