-- #slow
-- What ./sim explore learns about a script, and what it draws for a seed.

local bench = dofile("tests/helpers/bench.lua")
local schedule = require "sim.explore.schedule"
local draw = require "sim.explore.draw"
local lists = require "sim.base.lists"
local parser = require "sim.options.parser"
local plans = require "sim.explore.plan"
local printer = require "sim.options.printer"
local sorted = require "hearsay.sorted"
local calibration = require "sim.calibration"

-- The plan of a search, with what the user gave as `opts`.
local function plan_of(text, challenge)
  local line = require("sim.cli.arguments").read(lists.matches(text, "%S+"), "explore")
  local plan = plans.new(line.run, line,
    challenge and parser.parse_run(lists.matches(challenge, "%S+")))
  plan.traits = calibration.run(plans.for_calibration(plan, line.run), nil, function() end)
  plan.opts = line.run
  return plan
end

-- The faults, options and arguments that some seeds draw, as a set.
local function drawn_in(plan, first, last)
  local seen = {}
  for seed = first, last do
    local run = draw(plan.opts, seed, plan)
    assert(parser.parse_run(printer.words(run)))
    local drawn = lists.filter(sorted.keys(run.given), function(name)
      return run.given[name] ~= plan.opts.given[name]
    end)
    for _, words in ipairs({ run.args, drawn, run.ambush,
      lists.contains(drawn, "nemesis") and run.nemesis or {} }) do
      for _, word in ipairs(words) do
        seen[word] = true
      end
    end
  end
  return seen
end

local function assert_has(seen, some, none)
  for word in some:gmatch("%S+") do
    assert(seen[word], word .. " is never drawn")
  end
  for word in none:gmatch("%S+") do
    assert(not seen[word], word .. " is drawn")
  end
end

describe("the style of a seed", function()
  local RAFT, ECHO = "challenges/lin_kv.lua", "challenges/echo_1.lua"

  it("has only Maelstrom's faults in the small runs, and then all but kill and loss", function()
    local plan = plan_of(RAFT .. " durable=false")
    local last = 20
    while schedule.assignment(plan, last + 1).strategy.name == "small runs" do
      last = last + 1
    end
    assert_has(drawn_in(plan, 5, last), "partition strict recovery",
      "pause cut hold duplicate no-head-of-line batch-time")
    assert_has(drawn_in(plan, 25, 300), "partition cut one-way pause hold delay replay peer-loss "
      .. "duplicate reorder spike skew no-head-of-line batch-time key-count snapshot=3 snapshot=20",
      "kill loss sync-time may-refuse")
  end)

  it("has kills and slow disks for nodes that use a disk, and keeps given parameters", function()
    assert_has(drawn_in(plan_of(RAFT .. " snapshot=7"), 25, 100),
      "kill sync-time snapshot=7", "snapshot=3")
    assert_has(drawn_in(plan_of(RAFT .. " durable=true --without kill"), 25, 100), "cut", "kill")
  end)

  it("kills only with those values of a parameter that turn the disk on", function()
    local plan = bench.with_script([[
      local node = require "hearsay"
      local parameters = node.parameters({ disk = false }, ...)
      node.worth_trying({ disk = { true } })
      node.on_init(function() return parameters.disk and require("hearsay.log").open("a") end)
      node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
    ]], plan_of)
    assert_has(drawn_in(plan, 25, 100), "kill", "")
    for seed = 25, 100 do
      local seen = drawn_in(plan, seed, seed)
      assert.is_true(seen["disk=true"] or not seen.kill)
    end
  end)

  it("follows --also, --without, --nemesis and a challenge", function()
    assert_has(drawn_in(plan_of(ECHO .. " --also kill,loss --without cut"), 1, 200),
      "kill loss pause", "cut")
    assert_has(drawn_in(plan_of(ECHO .. " --nemesis pause,loss"), 1, 200), "pause ambush",
      "partition cut nemesis")
    assert_has(drawn_in(plan_of(ECHO, "x.lua --nemesis partition"), 1, 200), "partition rate",
      "pause cut latency-dist no-head-of-line concurrency")
  end)

  it("adds latency to a challenge only if neither it nor the user has set one", function()
    assert_has(drawn_in(plan_of(ECHO, "x.lua"), 1, 50), "latency", "")
    assert_has(drawn_in(plan_of(ECHO, "x.lua --latency 100"), 1, 50), "", "latency")
    assert_has(drawn_in(plan_of(ECHO .. " --latency 0", "x.lua"), 1, 50), "", "latency")
  end)

  describe("in the first thousand seeds", function()
    local plan, runs = plan_of(RAFT .. " durable=true"), {}
    for seed = 1, 1000 do
      runs[seed] = draw(plan.opts, seed, plan)
    end

    local function count(test)
      return #lists.filter(runs, test)
    end

    it("lets every pair of faults overlap for long, on three nodes and on five", function()
      local names = plans.names(plans.faults(plan), "mixed")
      assert.is_true(#names > 10)
      for a = 1, #names do
        for b = 1, a - 1 do
          for _, nodes in ipairs({ 3, 5 }) do
            assert(count(function(run) -- each is on half of the time, in windows of the interval
              return #run.nodes == nodes and run.time_limit >= 4 * run.nemesis_interval
                and run.nemesis_interval >= 0.5 and lists.contains(run.nemesis, names[a])
                and lists.contains(run.nemesis, names[b])
            end) > 0, ("%s and %s on %d nodes"):format(names[a], names[b], nodes))
          end
        end
      end
    end)

    it("covers the numbers of nodes and of keys, and tries one node alone late", function()
      for nodes = 1, 7 do
        assert(count(function(run) return #run.nodes == nodes end) >= 10, nodes .. " nodes")
      end
      for _, keys in ipairs({ 1, 2, 4, 8, 16 }) do
        assert(count(function(run) return run.key_count == keys and run.adversary[1] end) >= 10)
      end
      assert.equal(0, count(function(run) return #run.nodes == 1 and run.seed <= 100 end))
    end)

    it("mostly has a load that shows damage, and often one with reads and conflicts", function()
      assert.is_true(count(function(run) return run.load_style and run.read_back end) > 700)
      assert.is_true(count(function(run)
        return not run.load_style or run.load_style == "unique-values"
      end) > 300)
    end)
  end)

  it("ends some loads early, where no reads follow", function()
    assert_has(drawn_in(plan_of(ECHO), 25, 60), "operations", "")
    assert_has(drawn_in(plan_of(ECHO .. " --rate 7"), 25, 60), "", "operations")
  end)

  it("lasts longer than the faults that were given", function()
    local plan = plan_of(ECHO .. " --faults loss@1-2,kill:n1@30-31.5")
    assert.equal(31.5, draw(plan.opts, 1, plan).time_limit)
  end)

  it("lets nodes refuse that also do so without faults", function()
    assert_has(drawn_in(bench.with_script([[
      local node, errors = require "hearsay", require "hearsay.errors"
      node.on("echo", function(msg)
        if node.id ~= node.ids[1] then return nil, errors.new("temporarily_unavailable") end
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]], plan_of), 1, 1), "recovery may-refuse", "")
  end)
end)
