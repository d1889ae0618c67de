-- The text for a shrunk finding.

local machine = require "hearsay.machine"
local options = require "sim.options"
local shrinker = require "sim.shrink"
local shrunk = require "sim.show.shrunk"

describe("a shrunk finding", function()
  it("does not call its deadline an interrupt", function()
    local opts = options.describe({ "challenges/broadcast_3b.lua", "--node-count", "2",
      "--time-limit", "2", "--faults", "partition:n0@0-2" })
    local progress = { clear = function() end, step = function(_, runs)
      if runs >= 2 then
        machine.deadline(machine.now())
      end
    end }
    local text = shrunk.render(assert(shrinker.run(opts,
      { given = {}, args = {}, faults = { "partition" } }, progress)), {})
    assert.matches("\n The time for shrinking ran out, so a smaller run may fail too.\n"
      .. " To resume shrinking:\n", text)
  end)
end)
