-- A node whose start never ends fails its run.

local bench = dofile("tests/helpers/bench.lua")
local warnings = require "sim.base.warnings"

describe("a start", function()
  local function run_with(start, options)
    return bench.run(([[
      node.on("ping", function() return { type = "pong" } end)
      node.on("generate", function() return { type = "generate_ok", id = node.random(1 << 50) } end)
      node.on_init(function() if node.id == "n1" then %s end end)
    ]]):format(start), "-w unique-ids --node-count 3 --rate 20 --time-limit 5 " .. (options or ""))
  end
  local PINGS = 'repeat until node.rpc("n2", { type = "ping" }, 1)'

  it("that never ends makes the run invalid, and the verdict names its line", function()
    local run = run_with("while true do node.sleep(0.5) end")
    assert.same({ "INVALID", "endless start" }, { run.decision.mark, run.decision.cause.code })
    assert.matches("n1 does not serve, since on_init has not returned from %S+:%d+",
      bench.verdict(run))
  end)

  it("that is too slow is described at one time", function()
    local run = run_with("node.sleep(100)")
    assert.equal(run.decision.cause.time, run.pending[1].time)
    assert.is_true(run.decision.cause.time > 60e9)
  end)

  it("that outlasts the run leaves a doubt, unless probes test the node", function()
    local run = run_with("node.sleep(30)")
    assert.same({ "DOUBT", "late start" }, { run.decision.mark, run.decision.cause.code })
    assert.matches("returned from %S+%.lua:%d+%. .* %-%-warm%-up 31$", run.incidents[1].text)
    assert.equal("VALID", run_with("node.sleep(30)", "--warm-up 31").decision.mark)
    assert.equal("VALID", run_with("node.sleep(30)", "--recovery 60").decision.mark)
    assert.equal("VALID", run_with("node.sleep(4)").decision.mark)
  end)

  it("may outlast the run, by a minute or by --recovery", function()
    assert.not_equal("INVALID", run_with("node.sleep(30)").decision.mark)
    assert.equal("INVALID", run_with("node.sleep(100)").decision.mark)
    assert.not_equal("INVALID", run_with("node.sleep(100)", "--recovery 200").decision.mark)
  end)

  it("may wait for a fault that lasts until the end of the load", function()
    assert.equal("VALID", run_with(PINGS, "--faults kill:n1@0.5-1,kill:n2@0.5-5").decision.mark)
  end)

  it("may wait for ever for a node that has crashed", function()
    local run = run_with(PINGS, "--faults kill:n1@0.5-1,crash:n2@0.5-5")
    assert.not_equal("INVALID", run.decision.mark)
    assert.matches("start of n1", warnings.find(run.warnings, "checks off").node)
  end)
end)
