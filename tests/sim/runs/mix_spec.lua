-- #slow
-- Mixed clusters: which nodes run what, and the figures of each group.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local TELLER = "tests/sim/programs/teller.lua"
local SHORT = " --rate 10 --time-limit 2 --latency 10 "

local GO = tonumber(shell.output("go env GOVERSION 2>/dev/null"):match("^go1%.(%d+)"))
local NODEJS = tonumber(shell.output("node --version 2>/dev/null"):match("^v(%d+)"))

describe("--mix", function()
  local sh = shell.open(teardown)

  local function test(arguments)
    local ran = sh:run(("./sim test %s --json --store %s %s"):format(SHORT, sh:path("store"),
      arguments))
    return json.decode(ran.out), ran
  end

  it("gives a seeded share other parameters, and a larger share has the smaller", function()
    local function chosen(share, seed)
      return bench.run(TELLER, ("--node-count 20 --seed %d --mix %d%%:delay=1"):format(seed, share)
        .. SHORT).results.groups[2].nodes
    end
    local few, more = chosen(20, 1), bench.set(chosen(50, 1))
    assert.equal(4, #few)
    assert.same(few, chosen(20, 1))
    assert.not_same(few, chosen(20, 2))
    for _, id in ipairs(few) do
      assert.is_true(more[id])
    end
  end)

  it("has the figures and the measures of each group", function()
    local results = bench.run(TELLER, "--node-count 4 --mix n0+n1:share=0" .. SHORT).results
    local others, silent = table.unpack(results.groups)
    assert.same({ "share=0", { "n0", "n1" }, 0 },
      { silent.name, silent.nodes, silent["messages-sent"] })
    assert.equal(results.net.servers["send-count"], 2 * others["messages-sent"])
    assert.is_nil(others.measures.skipped)
    assert.equal(results.measures.skipped.count, silent.measures.skipped.count)
    assert.equal(results.measures.told.count,
      others.measures.told.count + silent.measures.told.count)
    assert.near(results.spread["reached-fraction"],
      (others["reached-fraction"] + silent["reached-fraction"]) / 2, 1e-9)
    assert.is_false(results["valid?"])
  end)

  it("changes nothing if all groups run the same, and restarts each as what it was", function()
    local faults = "--node-count 4 --faults kill:n0+n1@0.5-1" .. SHORT
    assert.equal(bench.run(TELLER, faults).fingerprint,
      bench.run(TELLER, faults .. "--mix 50%:" .. TELLER).fingerprint)
    local run = bench.run(TELLER, faults .. "--mix n0:share=0")
    assert.equal(0, run.results.groups[2]["messages-sent"])
  end)

  it("prints a command that repeats the run, and is stored", function()
    local results = test(TELLER .. " --mix '40%:delay=0.1 share=1' --mix n1:" .. TELLER)
    local command = shell.again(sh:read("store/latest/screen.txt"))
    local again = sh:run(command .. " --json --store " .. sh:path("other"))
    assert.equal(results.fingerprint, json.decode(again.out).fingerprint)
    assert.matches("results.json has the same",
      sh:run("./sim check " .. sh:path("store/latest")).out)
  end)

  it("is kept by explore and its shrinker, if the bug needs it", function()
    local ran = sh:run(("./sim explore %s --mix n1:share=0 --seeds 2 --json"):format(TELLER))
    assert.equal(1, ran.status)
    assert.matches("--mix n1:share=0", json.decode(ran.out).failures[1].shrunk.command, 1, true)
  end)

  it("gives each script in real time a disk", function()
    local results, ran = test("challenges/unique_ids_2.lua -w unique-ids --real-time "
      .. "--node-count 2 --rate 100 --time-limit 0.5 "
      .. "--mix 'n1:challenges/unique_ids_2.lua counter'")
    assert.equal(1, results.groups[2]["ok-fraction"], ran.err)
  end)

  it("runs Go beside Lua in one virtual time", function()
    if not NODEJS or NODEJS < 26 or not GO or GO < 21 then
      return pending("skipped: it needs Node.js 26 and Go 1.21")
    end
    local results, ran = test(TELLER .. " --node-count 4 --mix 50%:tests/sim/programs/teller")
    assert.equal(0, ran.status, ran.err)
    assert.is_string(results.fingerprint)
    assert.is_true(results.groups[2].measures.told.count > 0)
    assert.equal(3 * results.spread["value-count"], results.measures.told.count)
  end)

  for text, why in pairs({
    ["delay=1"] = "expected nodes and what they run",
    ["20:delay=1"] = "a percentage needs a percent sign",
    ["60%:delay=1;60%:delay=2"] = "the percentages add up to 120%",
    ["n1:delay=1;n1:delay=2"] = "n1 is in two groups",
    ["10,20%:delay=1"] = "only compare takes several",
    ["20%:missing.lua"] = "missing.lua",
    ["20%:dealy=1"] = "dealy",
  }) do
    it("refuses " .. text, function()
      local _, ran = test(TELLER .. " --mix " .. shell.quote(text))
      assert.is_true(ran.status >= 254)
      assert.matches(why, ran.err, 1, true)
    end)
  end
end)
