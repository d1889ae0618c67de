-- #slow
-- hearsay.swim and its workload: it finds crashes, spares the living, and heals.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"

local SWIM = "challenges/membership/swim.lua"
local WORKLOAD = "-w membership --latency 10 --rate 0 "

describe("SWIM", function()
  local function dead_at(nodes, id)
    return table.concat(nodes:ask(id, { type = "members" }).dead, " ")
  end

  it("sends two messages a node and period at any size, and suspects nobody", function()
    for _, count in ipairs({ 2, 7, 30 }) do
      local run = bench.valid(SWIM, WORKLOAD .. "--time-limit 5 --node-count " .. count)
      assert.near(2, run.results.measures["messages a period"].mean, 0.1)
      assert.is_nil(run.results.measures["false alarms"])
    end
    bench.valid(SWIM, WORKLOAD .. "--time-limit 1 --node-count 1")
  end)

  it("buries a crashed node everywhere, after a period and the suspicion", function()
    local found = bench.valid(SWIM .. " suspicion=3",
      WORKLOAD .. "--node-count 12 --time-limit 5 --faults crash:n1+n2@2-3").results.measures
    assert.same({ 2, 20 }, { found["first suspicion ms"].count, found["detection ms"].count })
    assert.near(found["first suspicion ms"].min + 3000, found["detection ms"].min, 101)
    assert.is_true(found["first suspicion ms"].min >= 990)
  end)

  it("is invalid if it is too slow to notice", function()
    local run = bench.run(SWIM .. " suspicion=60",
      WORKLOAD .. "--time-limit 3 --faults crash:n1@1-2")
    assert.equal("n2 suspects n1, but has not marked it dead", run.results.workload.errors[1])
  end)

  it("needs its helpers where a link is cut", function()
    local function alarms(helpers)
      return bench.valid(SWIM .. " suspicion=0 helpers=" .. helpers,
        WORKLOAD .. "--time-limit 12 --faults cut:n1/n2@0-12").results.measures["false alarms"]
    end
    assert.is_nil(alarms(2))
    assert.is_true(alarms(0).count > 0)
  end)

  it("lets a suspect refute, and takes back the dead of a partition and a restart", function()
    local nodes = testing.start(SWIM, { nodes = 4, latency = 10 })
    nodes:isolate("n0")
    nodes:run(2.5)
    nodes:heal()
    for _ = 1, 10 do
      nodes:run(1)
      assert.same({ "", "" }, { dead_at(nodes, "n0"), dead_at(nodes, "n1") })
    end
    nodes:cut({ "n0", "n1" }, { "n2", "n3" })
    nodes:kill("n3")
    nodes:run(15)
    assert.same({ "n2 n3", "n0 n1 n3" }, { dead_at(nodes, "n0"), dead_at(nodes, "n2") })
    nodes:heal()
    nodes:start("n3")
    nodes:run(20)
    for _, id in ipairs(testing.ids(4)) do
      assert.equal("", dead_at(nodes, id))
    end
  end)

  it("does not let a node that was cut off bury the healthy ones", function()
    for seed = 1, 3 do
      local run = bench.valid(SWIM, WORKLOAD .. "--node-count 16 --time-limit 25 "
        .. "--faults partition:n0@5-20 --seed " .. seed)
      local buried = 0
      for _, belief in ipairs(run.views.beliefs) do
        if belief.state == "dead" then
          buried = buried + 1
          assert.is_true(belief.observer == "n0" or belief.subject == "n0", belief.subject)
        end
      end
      assert.is_true(buried > 15)
    end
  end)

  it("tells a node that restarts of an earlier crash", function()
    local run = bench.valid(SWIM, WORKLOAD .. "--node-count 40 --time-limit 16 "
      .. "--faults crash:n1@1-2,kill:n2@14-15")
    assert.is_true(run.results.measures["healing ms"].max < 7500)
  end)

  it("ignores news that makes no sense, and refuses a timeout beyond its period", function()
    local nodes = testing.start(SWIM, { nodes = 2 })
    local reply = nodes:ask("n0", { type = "swim_ping", news = { 1, { id = "n1", state = "dead" },
      { id = "x", state = "dead", incarnation = 1 }, { id = "n1", incarnation = 1 } } })
    assert.same({ "swim_ack", "" }, { reply.type, dead_at(nodes, "n0") })
    assert.matches("timeout must be less than period",
      select(2, bench.try(SWIM .. " timeout=1", WORKLOAD)))
  end)
end)
