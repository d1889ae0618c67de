-- The challenges whose nodes merge states: g_counter_4.lua, pn_counter.lua and g_set.lua.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local testing = require "hearsay.testing"

local LOAD = "--node-count 5 --rate 100 --time-limit 20 --latency 50 --availability total "

-- By workload: the script, a request that changes something, and what 1 and 2 of them add up to.
local CHALLENGES = {
  ["g-counter"] = { "challenges/g_counter_4.lua", { type = "add", delta = 7 }, 7, 14 },
  ["pn-counter"] = { "challenges/pn_counter.lua", { type = "add", delta = -7 }, -7, -14 },
  ["g-set"] = {
    "challenges/g_set.lua", { type = "add", element = 7 }, json.array({ 7 }), json.array({ 7 }),
  },
}

local function read(nodes, id)
  return nodes:ask(id, { type = "read" }, 0.001).value
end

for workload, challenge in pairs(CHALLENGES) do
  local script, add, once, twice = table.unpack(challenge)

  describe(script, function()
    it("answers everything through partitions, for at most 0.1 messages an operation", function()
      local run = bench.valid(script,
        "-w " .. workload .. " --nemesis partition --converge " .. LOAD)
      bench.at_most(0.1, run.results.net.servers["msgs-per-op"], "messages per operation", run)
      assert(run.results.workload["acknowledged-count"] > 500)
    end)

    it("answers at once, and needs no other node", function()
      local nodes = testing.start(script, { nodes = 3 })
      nodes:isolate("n0")
      assert.equal("add_ok", nodes:ask("n0", add, 0.001).type)
      assert.same(once, read(nodes, "n0"))
    end)

    it("gets back what it had told others before it was killed, and continues", function()
      local nodes = testing.start(script, { nodes = 3 })
      nodes:ask("n1", add)
      nodes:run(5)
      nodes:restart("n1")
      nodes:ask("n1", add)
      nodes:run(10)
      for _, id in ipairs(nodes.ids) do
        assert.same(twice, read(nodes, id))
      end
    end)
  end)
end

describe("the counters", function()
  it("refuse a delta that they cannot add, and are unchanged", function()
    for script, deltas in pairs({
      ["challenges/g_counter_4.lua"] = { 1.5, "1", -1, math.maxinteger },
      ["challenges/pn_counter.lua"] = { 1.5, "1", math.mininteger, math.maxinteger },
    }) do
      local nodes = testing.start(script)
      nodes:ask("n0", { type = "add", delta = 7 })
      for _, delta in ipairs(deltas) do
        local reply, err = nodes:ask("n0", { type = "add", delta = delta })
        assert.is_nil(reply)
        assert.is_true(err.definite)
      end
      assert.equal(7, read(nodes, "n0"))
    end
  end)
end)
