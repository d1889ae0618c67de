-- node.wall_time in the simulator.

local bench = dofile("tests/helpers/bench.lua")

local SCRIPT = [[
  local clock = require("hearsay.clock.hybrid").new { now = node.wall_time, max_drift = 0.5 }
  node.on("generate", function()
    return { type = "generate_ok", id = { node.wall_time() - node.now(), node.wall_time(),
      clock:stamp() } }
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
    assert.is_true(run.faults[1].effects > 0)
  end)
end)

describe("a fault of clocks", function()
  local TICKING = [[
    local ticks = 0
    node.on_init(function() node.every(0.01, function() ticks = ticks + 1 end) end)
    node.on("generate", function()
      return { type = "generate_ok", id = { ticks, node.now(), node.wall_time() } }
    end)]]
  local LOAD = "-w unique-ids --node-count 1 --time-limit 6 --load "
    .. [==['[[1.5,0,"generate"],[2.5,0,"generate"],[4,0,"generate"],[5,0,"generate"]]' ]==]

  it("drift changes the rate of both clocks and of timers, and only while it lasts", function()
    local rates = {}
    for seed = 1, 12 do
      local history = bench.valid(TICKING, LOAD .. "--faults drift@1-3 --seed " .. seed).history
      local function rate(from, field)
        return (history[from + 1].result[field] - history[from].result[field])
          / ((history[from + 1].invoke_us - history[from].invoke_us) / 1e6)
      end
      assert.near(rate(1, 2), rate(1, 1) / 100, 0.02)
      assert.near(rate(1, 2), rate(1, 3), 0.01)
      assert.near(1, rate(3, 2), 0.01)
      local correct = bench.valid(TICKING, LOAD .. "--seed " .. seed).history
      assert.near(correct[4].result[3], history[4].result[3], 1e-3)
      rates[("%.2f"):format(rate(1, 2))] = true
    end
    assert.same({ ["0.50"] = true, ["0.80"] = true, ["1.25"] = true, ["2.00"] = true }, rates)
  end)

  it("is idle if the program does not use the clock that it changes", function()
    local function effects(script, fault)
      return bench.run(script, LOAD .. "--faults " .. fault).faults[1].effects
    end
    assert.equal(0, effects(TICKING, "skew@3-3.5"))
    assert.is_true(effects(TICKING, "drift@3-3.5") >= 20)
    local clockless = [[node.on("generate", function(msg)
      return { type = "generate_ok", id = msg.src .. msg.body.msg_id } end)]]
    assert.same({ 0, 0 }, { effects(clockless, "skew@1-5"), effects(clockless, "drift@1-5") })
  end)
end)
