-- #full
-- A few of the combinations, canaries and saboteurs. main.lua runs many more.

local canaries = dofile("tests/findings/verdicts/canaries.lua")
local combinations = dofile("tests/findings/verdicts/combinations.lua")
local desk = dofile("tests/findings/verdicts/desk.lua")
local faults = require "sim.nemesis.faults"
local saboteurs = dofile("tests/findings/verdicts/saboteurs.lua")

local FIRST_SEED = 100001 -- beyond those of the long runs
local COMBINATIONS, SABOTEURS = 20, 20

describe("the verdict", function()
  local at = desk.open(teardown)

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

  for i, saboteur in ipairs(saboteurs.draw(SABOTEURS, FIRST_SEED, "")) do
    it("is right about " .. saboteurs.name(saboteur), function()
      saboteurs.try(at, saboteur, FIRST_SEED, i <= 2)
    end)
  end
end)
