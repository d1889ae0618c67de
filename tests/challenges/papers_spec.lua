-- #slow
-- Rumor mongering and GossipSub follow the laws of their papers.

local bench = dofile("tests/helpers/bench.lua")

describe("rumor mongering", function()
  local function residue_and_traffic(parameters)
    local spread = bench.run("challenges/variants/broadcast_rumor.lua " .. parameters,
      "--node-count 100 --rate 20 --time-limit 3 --quiet-time 30").results.spread
    local messages = parameters:find("feedback=false") and 1 or 2 -- for a push
    return 1 - spread["reached-fraction"], spread["messages-per-value"] / messages / 100
  end

  it("leaves e^-m of the nodes out, with m pushes a node", function()
    local residue, traffic = residue_and_traffic("k=1")
    assert.near(1.74, traffic, 0.15)
    assert.near(math.exp(-traffic), residue, 0.03)
    residue, traffic = residue_and_traffic("k=3")
    assert.near(4.5, traffic, 0.2)
    assert.near(math.exp(-traffic), residue, 0.007)
  end)

  it("pushes k times on average if it is blind and tosses a coin", function()
    local residue, traffic = residue_and_traffic("k=3 feedback=false counter=false")
    assert.near(3 * (1 - residue), traffic, 0.15)
  end)

  it("runs alone, and under each fault", function()
    bench.valid("challenges/variants/broadcast_rumor.lua", "--node-count 1 --time-limit 2")
    assert.same({}, bench.run("challenges/variants/broadcast_rumor.lua", "--time-limit 5 "
      .. "--nemesis kill,loss,duplicate,skew,pause --nemesis-interval 1").problems)
  end)
end)

describe("GossipSub", function()
  local SCRIPT = "challenges/variants/broadcast_gossipsub.lua"
  local NET = "--node-count 40 --topology random:16 --latency 50 --warm-up 3 --time-limit 3 "

  it("brings a node one copy fewer than its mesh has neighbours", function()
    for _, degree in ipairs({ 3, 6 }) do
      local results = bench.valid(SCRIPT .. " degree=" .. degree, NET).results
      local mesh = results.measures["mesh size"]
      assert.is_true(mesh.min >= degree * 2 / 3 and mesh.max <= 2 * degree)
      assert.near(mesh.mean - 1, results.spread.redundancy, 0.5)
    end
  end)

  it("repairs by its announcements what loss and free riders take", function()
    for _, harm in ipairs({ "--loss 20%", "--mix 40%:relay=false" }) do
      local function reached(lazy)
        return bench.run(SCRIPT .. " degree=2 lazy=" .. lazy, NET .. harm)
          .results.spread["reached-fraction"]
      end
      assert.is_true(reached(0) < 0.9)
      assert.equal(1, reached(6))
    end
  end)

  it("needs no warm-up, runs alone, and runs under each fault", function()
    bench.valid(SCRIPT, "--time-limit 2 --rate 20")
    bench.valid(SCRIPT, "--time-limit 2 --node-count 1")
    assert.same({}, bench.run(SCRIPT, "--time-limit 5 --topology total "
      .. "--nemesis kill,loss,duplicate,skew,pause --nemesis-interval 1").problems)
  end)
end)
