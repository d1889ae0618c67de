-- #slow
-- A node that waits by design for a node that has crashed, and a stuck node that says why.

local bench = dofile("tests/helpers/bench.lua")
local warnings = require "sim.base.warnings"

describe("--recovery", function()
  local function unchecked(run)
    return (warnings.find(run.warnings, "checks off") or {}).text
  end

  local function run_with_crash(script, options)
    return bench.run(script, "--time-limit 3 --latency 100 --recovery 10 " .. options)
  end

  it("does not blame a new Raft cluster that waits for a crashed node", function()
    local run = run_with_crash("challenges/lin_kv.lua", "--node-count 3 --batch-time 50 "
      .. "--faults crash:n1@0-3 durable=true")
    -- As under Maelstrom, `test` still demands that some operation succeeds. A search does not.
    assert.same({ {}, "no success" }, { run.problems, run.decision.cause.code })
    assert.matches('n0 waits by design for n1, which has crashed. n0 says "raft: there is no '
      .. 'leader; this disk is new', unchecked(run), 1, true)
  end)

  it("checks a Raft cluster that has formed before the crash", function()
    local run = run_with_crash("challenges/lin_kv.lua", "--node-count 3 --batch-time 50 "
      .. "--faults crash:n1@2-3 durable=true")
    assert.same({ "VALID", true }, { run.decision.mark, run.has_recovered })
    assert.is_nil(unchecked(run))
  end)

  it("does not blame a new node of 5c that waits for a crashed node", function()
    local run = run_with_crash("challenges/variants/kafka_5c_durable.lua",
      "-w kafka --node-count 3 --batch-time 50 --faults crash:n1@0-3")
    assert.same({}, run.problems)
    assert.matches("waits by design for n1", unchecked(run))
  end)

  local STUCK = [[
    node.on_init(function() node.set_serving(false, "the index is broken") end)
    node.on("echo", function() return nil, errors.new("temporarily_unavailable") end)]]

  it("quotes why a stuck node does not serve", function()
    local run = bench.run(STUCK, "-w echo --time-limit 1 --recovery 2")
    assert.matches('is stuck: .*It says "the index is broken"', run.problems[1].text)
  end)
end)
