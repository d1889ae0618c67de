-- #full
-- What a server must do after a fault, and how its exits are judged.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"
local verdicts = require "sim.show.verdict"

describe("a service", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function test(arguments)
    local results = sh.test("service.lua --no-report " .. arguments)
    local verdict = results["verdict-record"]
    return { verdict.mark, verdict.kind }, verdict.headline, results
  end

  local function explore(arguments)
    local ran = sh.sim("explore service.lua --json --no-shrink " .. arguments)
    return assert(json.decode(ran.out), ran.err), ran.status
  end

  local KILL = " --time-limit 4 --faults kill:db@1-2 "

  it("may show values late after a fault", function()
    local verdict, _, results = test("mode=late" .. KILL)
    assert.same({ "VALID", "valid" }, verdict)
    assert.equal("late values", results.warnings[1].kind)
    assert.matches("also come without reads", json.encode(results["verdict-record"]["checks-off"]))
    assert.matches("✔ VALID", sh.sim("check").out)
    assert.same({ "INVALID", "history" }, (test("mode=deaf" .. KILL)))
  end)

  it("must not show a value that nobody added in a read that is repeated", function()
    local verdict, headline = test("mode=garbage --time-limit 2 --faults kill@1-2")
    assert.same({ "INVALID", "defect" }, verdict)
    assert.matches("nobody sent", headline)
    assert.matches("✘ INVALID", sh.sim("check").out)
  end)

  it("must show the work that it accepts after the faults", function()
    local verdict, headline = test("mode=deaf --time-limit 4 --faults kill@3.9-4 --recovery 60")
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("accepts a new add", headline)
  end)

  it("must keep the values of probes, even if it refuses some of the last reads", function()
    assert.same({ "INVALID", "history" },
      (test("mode=forgets --time-limit 4 --recovery 90 --outlast-timers")))
    assert.matches('"probe":true', sh:read("store/latest/history.jsonl"))
  end)

  it("must answer as many requests as without the faults, in time", function()
    local options = " --rate 10 --time-limit 4 --faults kill@2-3 --recovery 30"
    local verdict, headline = test("mode=poisoned" .. options)
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("only %d+ of %d+ requests succeed", headline)
    assert.same({ "VALID", "valid" }, (test("mode=warming" .. options)))
    assert.same({ "VALID", "valid" }, (test("mode=flaky" .. options)))
  end)

  it("is doubted if the run without faults decays too", function()
    local verdict, headline =
      test("mode=decays --rate 10 --time-limit 8 --faults pause@1-1.5 --recovery 20")
    assert.same({ "DOUBT", "degraded" }, verdict)
    assert.matches("degrades without any fault: .*first failure is %l+ at [%d.]+ s: .*500",
      headline)
  end)

  it("must still serve after a long outage and several of its timers", function()
    local options = " --rate 2 --time-limit 14 --faults kill@1-12 --recovery 10"
    local verdict, headline = test("mode=expires" .. options)
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("failed again within 120 s", headline)
    assert.same({ "VALID", "valid" }, (test(options)))
  end)

  it("may have a standby take over, if as many requests succeed in all", function()
    sh:write("reads.lua", [[local any = require("sim.base.schema").any
      return { operations = { read = { is_read = true, reply = { value = any } } },
        generator = function() return function() return "read" end end,
        check = function() return { ["valid?"] = true } end }]])
    local options = " count=2 -w reads.lua --time-limit 4 --faults kill:db@2-3 --recovery 10"
    assert.same({ "VALID", "valid" }, (test("mode=swaps" .. options)))
    assert.same({ "INVALID", "stuck" }, (test("mode=both-standby" .. options)))
  end)

  it("is told why the run without faults could not be compared", function()
    local verdict, _, results = test("mode=tires --rate 10 --recovery 10" .. KILL)
    assert.same({ "DOUBT", "degraded" }, verdict)
    assert.matches("without faults fails: n0 exited with status 3", results.warnings[1].text)
  end)

  it("keeps the state of an own workload apart from that of the run without faults", function()
    sh:write("tally.lua", "return { count = 0 }")
    sh:write("model.lua", [[local tally, count = require "tally", 0
      local any = require("sim.base.schema").any
      COUNT = 0
      return { operations = { read = { is_read = true, reply = { value = any } } },
        generator = function()
          return function() return "read" end,
            function() count, COUNT, tally.count = count + 1, COUNT + 1, tally.count + 1 end
        end,
        check = function(history)
          return { ["valid?"] = true, extra = { count - #history, COUNT - count,
            tally.count - count } }
        end }]])
    local results = select(3, test("mode=flaky -w model.lua --rate 10 --recovery 10" .. KILL))
    assert.same({ 0, 0, 0 }, results.workload.extra)
  end)

  it("has no fault blamed if it gets stuck without them too", function()
    local options = " --quiet-time 0 --recovery 5 --time-limit 3 --faults pause@2-2.5"
    local verdict, headline = test("mode=leak --rate 10" .. options)
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("without faults gets stuck too", headline)
    verdict, headline = test("mode=no-writes" .. options:gsub("pause", "kill"))
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.not_matches("stuck too", headline)
  end)

  it("may exit with status 0 under restart, unless it loops", function()
    local function verdict_of(command)
      sh:write("job.lua", ([[require "sim.server"
        return { workload = "echo",
          operations = { echo = function(_, r) return { echo = r.echo } end },
          roles = { { name = "app", programs = { "sleep 1000" } },
            { name = "job", restart = true, clients = false, programs = { %q } } } }]])
        :format(command))
      return sh.test("job.lua --no-report --time-limit 5")["verdict-record"]
    end
    assert.equal("VALID", verdict_of("sleep 2").mark)
    assert.matches("never recovers: 60 s after the load", verdict_of("true").headline)
  end)

  it("is told which field or option answers a finding", function()
    local function remedies(arguments)
      return table.concat(verdicts.remedies(select(3, test(arguments))["verdict-record"]), " ")
    end
    assert.matches("restart = true", remedies("worker=needs-db" .. KILL))
    assert.matches("raise %-%-recovery", remedies("mode=deaf" .. KILL))
    assert.matches("lower %-%-rate", remedies("mode=leak --time-limit 4 --rate 10 --seed 2"))
    assert.equal("", remedies(KILL))
    assert.matches("\n If .*raise%s+%-%-recovery",
      sh.sim("explore service.lua mode=leak --seeds 1 --no-shrink").out)
  end)

  it("has a role that spins named first, if it is stuck", function()
    local verdict, headline =
      test("mode=no-writes worker=spins --quiet-time 0 --recovery 2" .. KILL)
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("^n1 %(worker%) has been in a busy loop since about [12] s; n0 is stuck",
      headline)
  end)

  it("has a worker named first that has fallen silent, if new work never shows", function()
    local verdict, headline =
      test("mode=deaf worker=hangs --time-limit 4 --faults kill:worker@1-2,kill:db@3.9-4 "
        .. "--recovery 10")
    assert.same({ "INVALID", "stuck" }, verdict)
    assert.matches("^n1 %(worker%) has sent nothing since [%d.]+ s; n0 is stuck", headline)
  end)

  it("has such a worker named first if new work is refused, too", function()
    local _, headline = test("mode=no-writes worker=hangs --time-limit 4 --recovery 2 "
      .. "--faults kill:worker@1-2,kill:db@3.9-4")
    assert.matches("^n1 %(worker%) has sent nothing since [%d.]+ s; n0 is stuck: no add", headline)
  end)

  it("must do each kind of operation of an own workload again", function()
    sh:write("own.lua", [[local any = require("sim.base.schema").any
      return { operations = { add = { reply = {} }, read = { reply = { value = any } } },
        generator = function()
          local n = 0
          return function() n = n + 1 return n % 2 == 0 and "read" or "add", { element = n } end
        end,
        check = function() return { ["valid?"] = true } end }]])
    assert.same({ "INVALID", "stuck" }, (test("mode=no-writes -w own.lua --recovery 60" .. KILL)))
    assert.same({ "VALID", "valid" }, (test("-w own.lua --recovery 60" .. KILL)))
  end)

  it("is doubted if most of one kind of operation fail, or faults leave only a few", function()
    local verdict, headline = test("mode=leak --time-limit 4 --rate 10 --seed 2")
    assert.same({ "DOUBT", "mostly fails" }, verdict)
    assert.matches("of the %l* ?requests failed", headline)
    assert.same({ "DOUBT", "few answers" },
      (test("--time-limit 3 --rate 100 --faults pause@0.02-3")))
  end)

  it("fails by an exit without a fault or a segmentation fault, despite restart", function()
    assert.same({ "INVALID", "exited" }, (test("mode=exit restart=yes --time-limit 3")))
    assert.same({ "INVALID", "exited" },
      (test("mode=segv restart=yes --time-limit 3 --faults pause@0-0.1")))
    assert.matches("✘ INVALID", sh.sim("check").out)
  end)

  it("has a story of such an exit", function()
    assert.same({ "INVALID", "exited" }, (test("mode=segv restart=yes --time-limit 3 --strict")))
    assert.matches("a program of [^\n]*, and starts again", sh:read("store/latest/run.json"))
  end)

  it("is doubted for an exit after a fault, which it names by the line of its log", function()
    local verdict, headline = test("worker=needs-db restart=yes --strict" .. KILL)
    assert.same({ "DOUBT", "restarted" }, verdict)
    assert.matches("n1 %(worker%) exited with status 1 after a fault: the connection to db",
      headline)
  end)

  it("restarts by default only until all roles are ready", function()
    assert.same({ "VALID", "valid" }, (test("worker=needs-db --time-limit 1")))
    assert.same({ "INVALID", "exited" }, (test("worker=needs-db" .. KILL)))
  end)

  it("fails if a role never returns", function()
    sh:write("idle.lua", [[require "sim.server"
      return { workload = "echo", operations = { echo = function(_,
        r) return { echo = r.echo } end },
        roles = { { name = "app", programs = { "sleep 1000" } }, { name = "worker", restart = true,
          clients = false, programs = { "set -C; : >lock && exec sleep 1000" } } } }]])
    local verdict = sh.test("idle.lua --time-limit 2 --faults kill:worker@1-2")["verdict-record"]
    assert.equal("INVALID", verdict.mark)
    assert.matches("n1 %(worker%) never recovers", verdict.headline)
  end)

  it("cannot be judged if its nodes meant to share a file", function()
    local verdict, headline = test("mode=shared count=2 --time-limit 2")
    assert.same({ "UNKNOWN", "cannot judge" }, verdict)
    assert.matches("its own copy of data.db", headline)
  end)

  it("has the same run if the default seed is named", function()
    sh:write("plain.lua", [[require "sim.server"
      return { workload = "echo", nodes = { 2 }, programs = { "sleep 1000" },
        operations = { echo = function(_, r) return { echo = r.echo } end } }]])
    local line = "plain.lua --latency 50 --time-limit 1"
    assert.equal(assert(sh.test(line).fingerprint), sh.test(line .. " --seed 1").fingerprint)
  end)

  describe("under explore", function()
    local function marks(totals, column)
      return lists.map(totals.checklist, function(cell)
        return cell.column == column and cell.role .. " " .. cell.mark or nil
      end)
    end

    it("gets kills since it writes files, and must start again", function()
      local totals, status = explore("mode=lock --seeds 3")
      assert.same({ 1, { "db failed" } }, { status, marks(totals, "restart") })
    end)

    it("fails by what the survey has seen", function()
      local totals, status = explore("mode=leak --seeds 3")
      assert.same({ 1, "survey", "stuck" },
        { status, totals.failures[1].style, totals.failures[1]["verdict-record"].kind })
    end)

    it("has no loss if a reaper brings its values after 120 s", function()
      local totals, status = explore("mode=reaper --seeds 1")
      assert.same({ 0, "late recovery" }, { status, totals.doubts[1].kind })
      assert.matches("about 1%d%d s after the load, which had an outage", totals.doubts[1].text)
    end)

    it("gets a long outage of one role", function()
      local totals = explore("worker=gives-up --seeds 12 --without "
        .. "power,reset,term,pause,partition")
      assert.same({ "db failed", "worker untried" }, marks(totals, "long outage"))
    end)

    it("has its exits counted, with status 0", function()
      local totals, status = explore("worker=needs-db restart=yes --seeds 1")
      assert.same({ 0, "DOUBT", "restarted", 1 },
        { status, totals["verdict-record"].mark, totals.doubts[1].kind, totals.doubts[1].seed })
      assert.same({ "db doubt", "worker untried" }, marks(totals, "long outage"))
    end)

    it("gets no load at a timer that ends one of its programs", function()
      sh:write("nap.lua", [[require "sim.server"
        return { workload = "echo", programs = { "sleep 300" },
          operations = { echo = function(_, r) return { echo = r.echo } end } }]])
      assert.matches("timer of 300 s %(a program exits",
        (sh.sim("explore nap.lua --seeds 1").out:gsub("%s+", " ")))
    end)

    it("passes once every cell has, if it is right", function()
      local totals = explore("--seeds 18")
      assert.same({ "VALID", 7 }, { totals["verdict-record"].mark, #totals.checklist })
    end)
  end)
end)
