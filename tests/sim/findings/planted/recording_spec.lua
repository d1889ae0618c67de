-- #full
-- A short run of each planted bug. `make test-planted-bugs` checks the same for the runs that fail.
--
-- #split full 2

local lists = require "sim.base.lists"
local plant = dofile("tests/sim/findings/planted/plant.lua")
local programs = dofile("tests/sim/findings/planted/programs.lua")
local shell = dofile("tests/helpers/shell.lua")

describe("recording keeps the fingerprint of", function()
  local sh = shell.open(teardown)
  plant.copy(sh)

  local bugs = lists.append(dofile("tests/sim/findings/planted/bugs.lua"), programs.protocols())
  for _, bug in ipairs(bugs) do
    it(bug.name, function()
      local program = bug.arguments:gsub(" %-%-.*", "") -- without the options of the search
      assert(plant.is_recordable(sh, bug, program .. " --node-count 3 --rate 20 --time-limit 3 "
        .. "--latency 5 --faults partition:n1@0.5-1.7,kill:n0@2-2.2 --seed 1"))
    end)
  end
end)
