-- sim.run.results: results.json, in the structure of Maelstrom's.

local history = dofile("tests/sim/units/checkers/history.lua")
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local parser = require "sim.options.parser"
local results = require "sim.run.results"

-- A run of three operations, with other fields where a test wants them.
local function run(changes, ...)
  local h = history.new()
  h:did(10, "n1", "add", 1)
  h:did(20, "n2", "read", nil, { 1 })
  h:did(30, "n2", "read", nil, { 1 })
  return setmetatable(changes or {}, { __index = {
    history = h.ops, opts = assert(parser.parse_run({ "x.lua", "--seed", "7", ... })),
    workload = "g-set", fingerprint = "00ff", problems = {}, warnings = {}, start_us = 0,
    duration_us = 40000, faults = {},
    counts = { clients = { sent = 6, received = 5 }, servers = { sent = 3, received = 2 } },
  } })
end

describe("results", function()
  it("have Maelstrom's structure", function()
    local built, details = results.build(run())
    assert.is_true(built["valid?"])
    for kind, counts in pairs({ servers = { 3, 2, 1.0 }, clients = { 6, 5, 2.0 },
      all = { 9, 7, 3.0 } }) do
      assert.same({ ["send-count"] = counts[1], ["msg-count"] = counts[1],
        ["recv-count"] = counts[2], ["msgs-per-op"] = counts[3] }, built.net[kind])
    end
    assert.equal(1.0, built.availability["ok-fraction"])
    assert.equal(0, built.workload["stable-latencies"]["0.5"])
    assert.same({ 3, 2 }, { built.stats.count, built.stats["by-f"].read["ok-count"] })
    assert.equal(1.0, built.perf.latencies.read.max)
    assert.same({ 7, "00ff" }, { built.seed, built.fingerprint })
    assert.same({ 0 }, details.workload.stable_latencies)
  end)

  it("hand the options to the checkers", function()
    local given = run(nil, "--availability", "total")
    given.history[3].outcome = "info"
    local built = results.build(given)
    assert.same({ false, false, true },
      { built["valid?"], built.availability["valid?"], built.workload["valid?"] })
  end)

  it("are invalid where a node did what none may do, and unknown after an interrupt", function()
    local problems = { { node = "n1", time = 1500000, text = "not JSON: oops" } }
    local ended = run({ problems = problems })
    ended.results = results.build(ended)
    local built = keys.results(ended)
    assert.same({ false, false, true },
      { built["valid?"], built.exceptions["valid?"], built.workload["valid?"] })
    assert.same(problems, built.exceptions.exceptions)
    built = results.build(run({ problems = problems, interrupted = true }))
    assert.same({ "unknown", true, nil }, { built["valid?"], built.interrupted, built.fingerprint })
  end)

  it("have no messages per operation where there was no operation", function()
    local built = results.build(run({ history = {} }))
    assert.is_nil(built.net.all["msgs-per-op"])
    assert.equal("unknown", built["valid?"])
  end)

  it("are JSON with sorted keys, in which a table without tables takes one line", function()
    assert.equal([[
{
  "a": [],
  "b": {},
  "c": [1,2.5,"x, y",true],
  "d": [
    {"f":1.0,"g":null},
    3,
    [5]
  ],
  "valid?": "unknown"
}]], results.encode({
      a = json.array({}), b = {}, c = { 1, 2.5, "x, y", true },
      d = { { g = json.null, f = 1.0 }, 3, { 5 } }, ["valid?"] = "unknown",
    }))
  end)
end)
