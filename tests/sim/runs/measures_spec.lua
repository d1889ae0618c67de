-- #slow
-- Measures of nodes, of a census and of a checker, and the faults that a workload is told.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local ECHO = [[
node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
node.on("who", function() return { type = "who_ok" } end)
]]

describe("measures", function()
  local sh = shell.open(teardown)
  local count = 0

  -- A workload that asks "who", with some more fields.
  local function workload(fields)
    count = count + 1
    return " -w " .. sh:write(("w%d.lua"):format(count), [[
      return { operations = { who = { reply = {} } },
        generator = function() return function() return "who" end end,
        check = function() return { ["valid?"] = true } end, ]] .. fields .. "}")
  end

  it("of all nodes have their count, mean and quantiles", function()
    local run = bench.valid(ECHO .. [[
      node.on_init(function()
        for i = 1, 50 do node.measure("size", i + (node.id == "n0" and 0 or 50)) end
        node.measure("began")
      end)]], "-w echo --node-count 2 --time-limit 1")
    local size = run.results.measures.size
    assert.same({ 100, 5050, 50.5, 1, 100 },
      { size.count, size.sum, size.mean, size.min, size.max })
    assert.near(50.5, size.median, 0.5)
    assert.near(95.5, size.p95, 0.5)
    assert.equal(2, run.results.measures.began.count)
  end)

  it("leave out what is no finite number, with a warning, and change no message", function()
    local options = "-w echo --node-count 2 --time-limit 1"
    local run = bench.valid(ECHO .. [[
      node.on_init(function() node.measure("x", 1) node.measure("x", 1 / 0) end)]], options)
    assert.equal(2, run.results.measures.x.count)
    assert.matches("not recorded", run.warnings[1].text)
    local plain = bench.valid(ECHO, options)
    assert.equal(plain.fingerprint, run.fingerprint)
    assert.is_nil(plain.results.measures)
  end)

  it("are on the screen and in the store, where check finds them again", function()
    local ran = sh:run("./sim test tests/sim/programs/teller.lua --time-limit 2 --store "
      .. sh:path("store"))
    local results = json.decode(sh:read("store/latest/results.json"))
    assert.equal(4 * results.spread["value-count"], results.measures.told.count)
    assert.matches("\n told +" .. results.measures.told.count .. " ", ran.out)
    assert.matches("results.json has the same",
      sh:run("./sim check " .. sh:path("store/latest")).out)
    assert.same(results.measures, json.decode(sh:read("store/latest/run.json")).measures)
  end)

  it("of Raft have the last value of each node, and no mean", function()
    local ran = sh:run("./sim test challenges/lin_kv.lua --node-count 3 --time-limit 3 --verbose "
      .. "--store " .. sh:path("raft"))
    assert.matches("\n raft term +1\n", ran.out)
    assert.matches("\n raft role +leader %(n%d%), follower %(n%d, n%d%)\n", ran.out)
    assert.same({ n0 = 1, n1 = 1, n2 = 1 },
      json.decode(sh:read("raft/latest/results.json")).measures["raft term"].last)
    assert.matches("results.json has the same",
      sh:run("./sim check " .. sh:path("raft/latest")).out)
  end)

  it("of Raft have their maxima in compare, and what --limits names", function()
    local out = sh:run("./sim compare challenges/lin_kv.lua election=0.3,0.4 --node-count 3 "
      .. "--time-limit 2 --seeds 1 --verbose --limits 'raft commit:p99<1000'").out
    assert.matches("Figures\n.*raft term, max.*raft commit, p99.*Figures under faults", out)
  end)

  it("of Raft do not pass a new leader's whole log off as a lag", function()
    local ran = sh:run("./sim test challenges/lin_kv.lua --node-count 3 --time-limit 8 --faults "
      .. "partition:n0@2-5 --verbose --store " .. sh:path("lag"))
    assert.matches("\n Metrics +last sample .*\n raft lag of n0 +0\n", ran.out)
    assert.equal("238 not acknowledged to this leader",
      require("sim.show.measures").last("raft lag of n0", { last = { n1 = 238 } }))
  end)

  it("of Raft change when a role does, and end with their node #slow", function()
    sh:run("./sim test challenges/lin_kv.lua --node-count 3 --time-limit 12 --faults "
      .. "partition:n0@2-5,crash:n2@7-8 --store " .. sh:path("roles"))
    local run = json.decode(sh:read("roles/latest/run.json"))
    local steps = run.measure_pictures["raft role"].steps
    assert.same({ 0, 2, 0, 1 }, { steps.n0[1][3], steps.n0[2][3], steps.n0[3][3], steps.n0[4][3] })
    for i = 2, 4 do -- polls come whole seconds after the start
      assert.is_true((steps.n0[i][1] - steps.n0[1][1]) % 1000000 > 0)
      assert.equal(steps.n0[i - 1][2], steps.n0[i][1])
    end
    assert.near(7.5e6, steps.n2[#steps.n2][2], 0.5e6)
    assert.is_nil(run.measures["raft role"].last.n2)
  end)

  it("of delivery are left out if the messages hide the values", function()
    local ran = sh:run("./sim test tests/sim/programs/map_set.lua -w g-set --node-count 3 "
      .. "--time-limit 2 --verbose --store " .. sh:path("map"))
    assert.matches("A value costs", ran.out)
    assert.not_matches("Delivery", ran.out)
  end)

  it("come from a checker, which knows who was down and when", function()
    local run = bench.valid(ECHO, "--node-count 4 --time-limit 5 "
      .. "--faults kill:n1@1-2,partition:n2@2-3,pause:n3@3-4" .. workload([[
      check = function(_, _, faults)
        return { ["valid?"] = true, faults = faults, starts = { faults[1].from_us, 5 },
          down = { faults:down_at(1500000), faults:down_at(2500000) }, seven = 7 }
      end]]))
    local found = run.results.workload
    local kill, cut, pause = table.unpack(found.faults)
    assert.same({ "kill", { "n1" }, 1000000, 2000000, true },
      { kill.fault, kill.nodes, kill.from_us, kill.to_us, kill.is_down })
    assert.same({ 4, false, { "n2" } }, { #cut.nodes, cut.is_down, cut.cut.n0 })
    assert.same({ "pause", { "n3" } }, { pause.fault, pause.nodes })
    assert.same({ { n1 = 1000000 }, {} }, found.down)
    assert.same({ 7, 1000005 },
      { run.results.measures.seven.mean, run.results.measures.starts.sum })
  end)

  it("come from a census, whose answers agree with its list of those that are down", function()
    local run = bench.run(ECHO, "--node-count 6 --time-limit 10 --faults churn@1-9 --churn-rate 1"
      .. workload([[
      census = { every = 0.25, request = { type = "who" }, measure = function(replies, moment)
        local down = 0
        for _, id in ipairs(moment.nodes) do
          assert(not (moment.down[id] and replies[id]), id)
          down = down + (moment.down[id] and 1 or 0)
        end
        moment.memory.turn = (moment.memory.turn or 0) + 1
        return { down = down, known = down + #moment.answered, turn = moment.memory.turn }
      end }]]))
    local found = run.results.measures
    assert.is_true(found.down.max > 0)
    assert.same({ 6, 6 }, { found.known.median, found.known.max })
    assert.equal(found.turn.count, found.turn.max)
    assert.near(run.duration_us / 250000, found.turn.count, 5)
  end)

  it("say what is wrong with a census", function()
    local _, why = bench.try(ECHO, workload("census = { every = 0, measure = print }"))
    assert.matches("census: every: expected seconds", why)
    local run = bench.valid(ECHO, "--time-limit 2" .. workload([[
      census = { every = 1, request = { type = "who" }, measure = function() error("oh") end }]]))
    assert.matches("its function measure failed.*oh", run.warnings[1].text)
    assert.same({ "DOUBT", "census failed" }, { run.decision.mark, run.decision.cause.code })
  end)
end)
