-- #slow

local machine = require "hearsay.machine"
local options = require "sim.options"
local sweep = require "sim.batch.sweep"

describe("a sweep whose thread goes on after ^C", function()
  it("lets its caller print the results before it waits for that thread", function()
    local run, stalls = options.describe({ "challenges/echo_1.lua", "--time-limit", "1" }), 0
    local wait = stub(machine, "wait", false) -- only this thread sees the interrupt
    finally(function() wait:revert() end)
    sweep.run({ task = "tests.lua.fixtures.stalling_task", runs = { run }, seeds = 1 },
      { first = 1, count = 1, threads = 1, keeps_ended = true, deadline = machine.now() + 60,
        on_stall = function() stalls = stalls + 1 end }, error)
    assert.equal(1, stalls)
  end)
end)
