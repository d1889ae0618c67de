-- node.wall_time in the simulator.

local bench = dofile("tests/sim/bench.lua")

local SCRIPT = [[
  local clock = require("hearsay.clock.hybrid").new { now = node.wall_time, max_drift = 0.5 }
  node.on("generate", function()
    return { type = "generate_ok", id = { node.wall_time() - node.now(), node.wall_time(),
      clock:stamp(node.id) } }
  end)]]

describe("the wall clock", function()
  it("has a date, keeps pace with node.now, and jumps only while skew lasts", function()
    local run = bench.valid(SCRIPT, "-w unique-ids --node-count 1 --time-limit 4 --faults "
      .. [==[skew:n0@1-2 --load '[[0.2,0,"generate"],[1.5,0,"generate"],[3,0,"generate"]]']==])
    local before, during, after = table.unpack(run.history)
    assert.is_true(before.result[2] > 1.7e9)
    assert.near(before.result[1], after.result[1], 1e-3)
    assert.is_not.near(before.result[1], during.result[1], 1e-3)
    assert.near(before.result[2] * 1e6, before.result[3][1], 1)
  end)
end)
