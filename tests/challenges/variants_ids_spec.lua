-- #slow
-- The other ways to make unique ids.

local bench = dofile("tests/helpers/bench.lua")

local ROUGH = "--node-count 3 --rate 200 --time-limit 20 --nemesis-interval 2 --nemesis "

-- The type of the ids, whether they sort by time, and the faults that the variant survives.
local KINDS = {
  uuid7 = { "string", true, "kill,skew" },
  counter = { "string", false, "kill,skew" },
  snowflake = { "integer", true, "kill" },
}

describe("challenges/variants/ids", function()
  for kind, claim in pairs(KINDS) do
    it(kind .. " makes ids that differ, without any message, also after a restart", function()
      local script = "challenges/variants/ids_" .. kind .. ".lua"
      local run, last = bench.valid(script, "--node-count 3 --rate 500 --time-limit 5"), {}
      assert.equal(0, run.results.net.servers["msg-count"])
      for _, op in ipairs(run.history) do
        assert.equal(claim[1], math.type(op.result) or type(op.result))
        assert(not claim[2] or not last[op.node] or last[op.node] < op.result)
        last[op.node] = op.result
      end
      for seed = 1, 2 do
        bench.valid(script, ROUGH .. claim[3] .. " --seed " .. seed)
      end
    end)
  end

  it("counter repeats ids after a restart without a random part for each start", function()
    local run = bench.run("challenges/variants/ids_counter.lua plain", ROUGH .. "kill")
    assert.is_false(run.results["valid?"])
  end)
end)
