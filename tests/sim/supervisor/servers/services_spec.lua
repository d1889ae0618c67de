-- #servers
-- Small services on Redis: correct ones with unusual habits, and some with one mistake.
-- `make test-false-alarms PROGRAMS=services` searches the correct ones.

local arguments = require "sim.cli.arguments"
local schedule = require "sim.explore.schedule"
local draw = require "sim.explore.draw"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local printer = require "sim.options.printer"
local runner = require "sim.run.runner"
local shell = dofile("tests/helpers/shell.lua")
local calibration = require "sim.calibration"

local FOLDER = "tests/sim/supervisor/servers/services"

describe("a service on Redis", function()
  local sh = shell.open(teardown)
  assert.equal(0, sh:run(("cp %s/%s/* . && cc -g -o prefork prefork.c"):format(
    shell.quote(sh.root), FOLDER), { cwd = sh.folder }).status)

  local function sim(words)
    return sh:run(("%s/sim %s"):format(shell.quote(sh.root), words), { cwd = sh.folder })
  end

  local function test(words)
    local ran = sim("test --json --no-report --strict --recovery 60 " .. words)
    local results = assert(json.decode(ran.out), ran.err)
    local verdict = results["verdict-record"]
    return verdict.mark .. " " .. verdict.kind, verdict.headline, results
  end

  local function warning(results, kind)
    return lists.find(results.warnings, function(one) return one.kind == kind end)
  end

  local KILL = " --rate 10 --concurrency 4n --time-limit 6 --faults kill:db@2-3"

  describe("that is correct", function()
    for habit, options in pairs({
      breaker = KILL, backoff = KILL, shed = KILL, cron = KILL,
      bucket = " --rate 10 --concurrency 4n --time-limit 12 --faults kill:db@2-6",
      warm = " --rate 10 --time-limit 4 --faults kill:app@2-3",
      recycle = " --rate 40 --time-limit 3", cached = " --rate 10 --time-limit 2",
    }) do
      it("passes with the habit " .. habit, function()
        assert.equal("VALID valid", (test("shop.lua habit=" .. habit .. options)))
      end)
    end

    it("is only doubted while it still recovers, or for an exit after a fault", function()
      local verdict, headline = test("shop.lua habit=ramp --recovery 30 --rate 10 --concurrency 4n "
        .. "--time-limit 7 --faults kill:db@2-6") -- it refuses the first dozen probes
      assert.equal("DOUBT degraded", verdict)
      assert.matches("still recovering", headline)
      assert.equal("DOUBT restarted", (test("shop.lua habit=crashonly" .. KILL)))
    end)

    it("may show a value late whose add had no answer", function()
      local verdict, _, results = test([=[shop.lua habit=cached --time-limit 5 --concurrency 2 \
        --load '[[0.1,0,"add",0],[0.2,1,"read"],[1,0,"add",1],[4,0,"read"]]' \
        --faults pause:db@0.5-3]=])
      assert.equal("VALID valid", verdict)
      assert.truthy(warning(results, "late values"))
    end)

    it("is not told that a power failure was a kill", function()
      local _, _, results = test("shop.lua --time-limit 2 --rate 1 --faults power:app@1-1.5")
      assert.equal("it stopped nodes, but discarded no unsynced write, since all data was synced",
        warning(results, "idle faults").text)
    end)
  end)

  it("is stuck if more requests fail than without the fault, with any error", function()
    local verdict, headline = test("flawed.lua flaw=abort" .. KILL)
    assert.equal("INVALID stuck", verdict)
    assert.matches("only 96 of 480 requests succeed .* 480 of 480 without them", headline)
    assert.equal("INVALID stuck", (test("flawed.lua flaw=dead10" .. KILL)))
  end)

  it("is doubted if it stays slower than without the fault", function()
    local verdict, headline = test("flawed.lua flaw=slow" .. KILL)
    assert.equal("DOUBT degraded", verdict)
    assert.matches("n0 is slow: .* take about 4%.0", headline)
    assert.matches("n0 is slow", sim("check").out)
  end)

  it("fails by a wrong value that only probes show", function()
    assert.equal("INVALID history", (test("twice.lua --latency 30 --seed 2" .. KILL)))
    assert.matches('"probe":true', sh:read("store/latest/history.jsonl"))
    assert.matches("✘ INVALID", sim("check").out)
  end)

  it("has the crashes of child processes reported", function()
    local verdict, _, results = test("prefork.lua --time-limit 2")
    assert.equal("DOUBT crashed child", verdict)
    assert.is_true(warning(results, "crashes").count > 10)
    if os.execute("command -v gdb >/dev/null") then
      assert.matches("has crashed:\n[^\n]*prefork.c",
        sim("test prefork.lua --time-limit 2 --no-report").out)
    end
  end)
end)

describe("a search of a service", function()
  -- Returns its traits, and the runs of one style among its first 50 seeds.
  local function search(words, style)
    local line, runs = arguments.read(words, "explore"), {}
    local plan = plans.new(line.run, line)
    plan.traits = calibration.run(plans.for_calibration(plan, line.run), nil, function() end)
    for seed = 1, 50 do
      if schedule.assignment(plan, seed).strategy.name == style then
        table.insert(runs, draw(line.run, seed, plan))
      end
    end
    return plan.traits, runs
  end

  it("restarts a role while the one that it calls at its start is down", function()
    for bug, mark in pairs({ yes = "INVALID", no = "VALID" }) do
      local _, runs = search({ FOLDER .. "/boot.lua", "bug=" .. bug }, "nested faults")
      assert.matches("kill:db@[%d.-]+,kill:app@", printer.command(runs[1]))
      local run = assert(runner.run(runs[1]))
      local _ <close> = run.world
      assert.equal(mark, run.decision.mark)
    end
  end)

  it("strikes each role while it is idle, and under a crowd that ends with a power failure",
    function()
      local _, runs = search({ FOLDER .. "/shop.lua" }, "variations")
      local commands = table.concat(lists.map(runs, printer.command), "\n")
      for _, role in ipairs({ "app", "db" }) do
        assert.matches("--concurrency 24n [^\n]*pause:" .. role .. "@[%d.-]+,kill:" .. role,
          commands)
        assert.truthy(lists.find(runs, function(opts)
          return opts.load and opts.faults[1].name == "kill" and opts.faults[1].nodes[1] == role
        end))
      end
      assert.matches("kill:db@[%d.-]+,power:db@[%d.-]+ ", commands)
      assert.not_matches("power:app", commands)
    end)

  it("sends more clients than a pool has connections, or a limit on the rate admits", function()
    local traits, runs = search({ FOLDER .. "/flawed.lua", "flaw=pool" }, "variations")
    assert.same({ pool = 30 }, traits.roles[2].capacity)
    local run = assert(runner.run(lists.find(runs, function(opts)
      return opts.concurrency == 60 and opts.faults[1].nodes[1] == "db"
    end)))
    local _ <close> = run.world
    assert.equal("INVALID", run.decision.mark)
    traits = search({ FOLDER .. "/shop.lua", "habit=bucket" }, "variations")
    assert.same({ queue = 25 }, traits.roles[2].capacity)
  end)

  it("cuts the power of a caller that spools to a file while its database is down", function()
    for sync, mark in pairs({ no = "INVALID", yes = "VALID" }) do
      local _, runs = search({ FOLDER .. "/spool.lua", "sync=" .. sync }, "nested faults")
      local run = assert(runner.run(runs[1]))
      local _ <close> = run.world
      assert.equal(mark, run.decision.mark)
    end
  end)

  it("ends pauses just after one and two of its time-outs", function()
    local traits, runs = search({ FOLDER .. "/shop.lua" }, "variations")
    assert.same({ nil, { 1 } }, { traits.roles[1].timeouts, traits.roles[2].timeouts })
    local lengths = {}
    for _, opts in ipairs(runs) do
      for _, fault in ipairs(opts.faults) do
        if opts.load and fault.name == "pause" and fault.nodes[1] == "db" then
          lengths[("%.1f"):format(fault.to - fault.from)] = true
        end
      end
    end
    assert.same({ ["1.6"] = true, ["2.6"] = true }, lengths)
  end)
end)
