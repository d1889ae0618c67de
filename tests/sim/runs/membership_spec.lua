-- #full
-- The workload membership: it tells the mistakes of failure detectors apart, and measures healing.

local bench = dofile("tests/helpers/bench.lua")
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"

local HEARTBEATS = "tests/sim/broken/membership_heartbeats.lua"

local function kinds(run)
  assert.is_false(run.results["valid?"], run.command)
  return table.concat(sorted.keys(run.results.workload.counts), " ")
end

local function answering(suspect, dead)
  return ('node.on("members", function()\n return { type = "members_ok", suspect = %s, dead = %s } '
    .. "end)"):format(suspect, dead)
end

describe("the workload membership", function()
  local sh = shell.open(teardown)

  it("refuses nodes that hold running ones dead or suspect, also by its old path", function()
    for _, name in ipairs({ "membership", "challenges/membership/workload.lua" }) do
      local options = "--time-limit 1 -w " .. name
      assert.equal("false-alarm",
        kinds(bench.run(answering("json.array()", "node.peers"), options)))
      assert.equal("suspected", kinds(bench.run(answering("node.peers", "json.array()"), options)))
    end
  end)

  for _, case in ipairs({
    { "timeout=100", "--time-limit 6 --faults crash:n1@5-6", "unnoticed" },
    { "shun=true", "--time-limit 15 --faults partition:n1+n2@5-15", "split" },
    { "epochs=false", "--time-limit 30 --faults kill:n1@25-26", "stayed-dead" },
    { "forget=0.5", "--time-limit 20 --faults crash:n1@5-6 --node-count 10", "came-back" },
  }) do
    it(("calls %s %s"):format(case[1], case[3]), function()
      assert.equal(case[3], kinds(bench.run(HEARTBEATS .. " " .. case[1], case[2])))
      bench.valid(HEARTBEATS, case[2])
    end)
  end

  it("gives a slow detector the time of --recovery", function()
    local run = bench.valid(HEARTBEATS .. " epochs=false",
      "--time-limit 30 --faults kill:n1@25-26 --recovery 60")
    assert.near(25000, run.results.measures["healing ms"].max, 2000)
  end)

  it("does not blame a detector for a network that goes on losing messages", function()
    local run = bench.valid(HEARTBEATS .. " timeout=1.5",
      "--time-limit 5 --node-count 3 --loss 80%")
    assert.is_true(run.results.measures["false alarms"].count > 0)
  end)

  it("measures the healing of each partition, and none of a crash", function()
    local healing = bench.valid(HEARTBEATS, "--time-limit 30 --faults "
      .. "partition:n1@1-6,partition:n2@10-15,crash:n3@20-21").results.measures["healing ms"]
    assert.equal(2, healing.count)
    assert.is_true(healing.min > 0 and healing.max < 1500)
  end)

  it("is not inferred for a script that also fits another workload", function()
    assert.equal("echo", bench.valid(answering("json.array()", "json.array()") .. [[

      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)]],
      "--time-limit 1").workload)
  end)

  it("has a starter, which fails, and whose stored run gets the same verdict", function()
    local path, store = sh:path("mine.lua"), sh:path("store")
    local command = sh:run("./sim new membership " .. path).out:match("Next:\n%s*([^\n]*)")
    assert.matches("a crash was never noticed", sh:run(command .. " --store " .. store).out)
    assert.matches("INVALID +a crash was never noticed.*results.json has the same",
      sh:run(("./sim check %s/latest"):format(store)).out)
  end)

  for mistake, verdict in pairs({ ["shun=true"] = "the cluster stayed split",
    ["epochs=false"] = "a restarted node stayed dead",
    ["forget=0.5"] = "a dead node came back" }) do
    it("lets explore find " .. mistake, function()
      local ran = sh:run(("./sim explore %s %s --seeds 100"):format(HEARTBEATS, mistake))
      assert.equal(1, ran.status)
      assert.matches("INVALID +" .. verdict .. "\n.*after a fix:.*%-%-recovery 60", ran.out)
    end)
  end

  it("lets explore find nothing in right detectors", function()
    for _, script in ipairs({ HEARTBEATS, "challenges/membership/swim.lua" }) do
      local ran = sh:run(("./sim explore %s --seeds 30"):format(script))
      assert.equal(0, ran.status, ran.out)
    end
  end)
end)
