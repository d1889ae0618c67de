-- #slow
-- Faults at the leader, and the seeds of explore that aim at it.

local lists = require "sim.base.lists"
local options = require "sim.options"
local schedule = require "sim.explore.schedule"
local draw = require "sim.explore.draw"
local plans = require "sim.explore.plan"
local runs = require "sim.run"
local scenario = require "sim.shrink.scenario"
local traits = require "sim.calibration.traits"

local RAFT = "challenges/lin_kv.lua --node-count 3 --latency 5 --concurrency 4n --time-limit 9 "

local function describe_run(line)
  return (options.describe(lists.matches(line, "%S+")))
end

local function run(opts)
  local done = assert(runs.make(type(opts) == "string" and describe_run(opts) or opts))
  local _ <close> = done.world
  return done, done.world:facts("claim")
end

describe("a fault at the leader", function()
  local TWICE = RAFT .. "--faults pause:leader@2-4,hold:n0+n1+n2/leader@2-4.1,pause:leader@6-8"

  it("strikes the node that leads at that moment", function()
    local done, claims = run(TWICE)
    for _, window in ipairs({ done.faults[1], done.faults[3] }) do
      local leaders = lists.filter(claims, function(claim)
        return claim.subject:find("leader of term")
          and claim.time_us < done.start_us + window.from_us
      end)
      assert.same({ leaders[#leaders].node }, window.silenced)
    end
    assert.not_same(done.faults[1].silenced, done.faults[3].silenced)
    assert.equal("VALID", done.decision.mark)
  end)

  it("meets one request under way, and another that waits at its end", function()
    local done = run(TWICE .. " --rate 0.01")
    local window, first, second = done.faults[1], done.history[2], done.history[3]
    assert.is_true(window.from_us - 15000 <= first.invoke_us and first.invoke_us <= window.from_us)
    assert.equal(window.silenced[1], second.node)
    assert.is_true(second.invoke_us < window.to_us and window.to_us <= second.complete_us)
  end)

  it("is written out with its node, and then gives the same run", function()
    local done = run(TWICE)
    local written = run(scenario.describe({ opts = done.opts, faults = scenario.faults_of(done),
      load = scenario.written_load_of(done) }))
    assert.not_matches("leader", written.command)
    assert.same({ done.history, done.counts }, { written.history, written.counts })
  end)

  it("names its node after shrinking, also if the failure needs the added requests", function()
    local sh = dofile("tests/helpers/shell.lua").open(finally)
    local script = sh:write("late.lua", [[local node = require "hearsay"
      local last, woke
      local function look()
        woke = last and node.now() - last > 0.5 and node.now() or woke
        last = node.now()
      end
      node.every(0.1, look)
      node.on("echo", function(msg) -- wrong only at the moment when a pause ends
        look()
        return { type = "echo_ok", echo = woke == node.now() and "late" or msg.body.echo }
      end)]])
    local out = sh:run(("./sim shrink %s --node-count 1 --concurrency 2 --rate 0.001 "
      .. "--time-limit 4 --faults pause:leader@1-2"):format(script)).out
    assert.matches("pause:n0@", out)
    assert.not_matches("leader", out)
  end)

  it("works beside an adversary", function()
    local names = lists.map(run(TWICE .. " --adversary delay").faults, function(window)
      return window.fault
    end)
    assert.is_true(lists.contains(names, "pause") and lists.contains(names, "delay"))
  end)

  it("is idle, and says so, if no node sends anything", function()
    local done = run("challenges/echo_1.lua --time-limit 2 --faults pause:leader@1-2")
    assert.same({ 0, "idle faults" }, { #done.faults, done.warnings[1].kind })
  end)

  it("is drawn for a script that needs time to replace its busiest node", function()
    local opts = describe_run("challenges/lin_kv.lua")
    local plan = plans.new(opts, { also = {}, without = {} })
    plan.traits = traits.blank(plans.for_calibration(plan, opts))
    plan.traits.has_leader, plan.traits.clock.failover = true, 0.5
    local seed = 1
    while schedule.assignment(plan, seed).strategy.name ~= "stale leader" do
      seed = seed + 1
    end
    local drawn = draw(opts, seed, plan)
    assert.matches("^pause:leader@1.*hold:n%d/leader", drawn.given.faults)
    assert.equal("VALID", run(drawn).decision.mark)
  end)
end)

describe("--contention", function()
  it("adds rivals on a single node too", function()
    local line = "challenges/echo_1.lua --node-count 1 --concurrency 4 --time-limit 3"
    assert.equal(2 * #run(line).history, #run(line .. " --contention 100%").history)
  end)
end)
