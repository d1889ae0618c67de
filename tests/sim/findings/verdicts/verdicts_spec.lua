-- #full
-- A few of the combinations, canaries and faulty nodes. main.lua runs many more.
--
-- #split full 3

local canaries = dofile("tests/sim/findings/verdicts/canaries.lua")
local combinations = dofile("tests/sim/findings/verdicts/combinations.lua")
local workspace = dofile("tests/sim/findings/verdicts/workspace.lua")
local faults = require "sim.nemesis.faults"
local faulty_nodes = dofile("tests/sim/findings/verdicts/faulty_nodes.lua")

local FIRST_SEED = 100001 -- beyond those of the long runs
local COMBINATIONS, FAULTY_NODES = 20, 20

describe("the verdict", function()
  local at = workspace.open(teardown)

  for seed = FIRST_SEED, FIRST_SEED + COMBINATIONS - 1 do
    it("finds nothing in the combination of seed " .. seed, function()
      combinations.try(at, seed, true)
    end)
  end

  for seed = FIRST_SEED, FIRST_SEED + #faults.all - 1 do
    it("lets the canary of seed " .. seed .. " die, or says that its fault was idle", function()
      canaries.try(at, seed, true)
    end)
  end

  for i, faulty in ipairs(faulty_nodes.draw(FAULTY_NODES, FIRST_SEED, "")) do
    it("is right about " .. faulty_nodes.name(faulty), function()
      faulty_nodes.try(at, faulty, FIRST_SEED, i <= 2)
    end)
  end
end)
