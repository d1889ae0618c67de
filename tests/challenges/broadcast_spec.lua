-- #slow
-- Challenge 3, broadcast: what each script costs, how late values are, and what it survives.

local bench = dofile("tests/helpers/bench.lua")

local TASK = "--node-count 25 --rate 100 --time-limit 20 --latency 100 --availability total "
local HUB = "challenges/broadcast_3d.lua"

-- At most, for that task: messages per operation, and the median and the most milliseconds until
-- a value is stable. Those with `survives` lose nothing in partitions, and then send at most half
-- as many messages again, or the share `extra`. The hub of 3e takes a brief partition for loss, and
-- hurries for three of its long windows.
local SCRIPTS = {
  { "challenges/broadcast_3b.lua", 29.5, 500, 800 },
  { "challenges/broadcast_3c.lua", 8.6, 1100, 2000, survives = true },
  { HUB, 1.4, 200, 420, survives = true },
  { HUB, 12.7, 100, 110, survives = true, edit = "local policy = policies.direct" },
  { "challenges/broadcast_3e.lua", 0.4, 900, 1620, survives = true, extra = 0.6 },
}

-- Published solutions: messages per operation, and the most milliseconds. Ours, by policy and
-- window, needs fewer messages within that time. The landing check has one point of each policy.
local PUBLISHED = {
  { 14.7, 102, "direct", 0, " #full" }, { 13.7, 133, "direct", 0.033, "" },
  { 22, 209, "direct", 0.1, " #full" }, { 5.86, 354, "hub", 0.2, " #full" },
  { 2.48, 628, "hub", 0.5, "" }, { 1.74, 1078, "hub", 0.8, " #full" },
}

-- The sizes of the runs with partitions, by the end of their test's name.
local PARTITIONED = {
  [""] = "--time-limit 40 --node-count 9 --rate 30",
  [", on 25 nodes #full"] = "--time-limit 40",
}

local function run(script, options)
  if script.edit then
    return bench.edited(script[1], "local policy = ", script.edit, options)
  end
  return bench.valid(script[1], options)
end

for _, script in ipairs(SCRIPTS) do
  describe(script[1] .. (script.edit and ", direct" or ""), function()
    for seed, tier in ipairs({ "", ", with another seed #full" }) do
      it("brings values everywhere in time, at its price" .. tier, function()
        local result = run(script, TASK .. "--seed " .. seed)
        local messages, median, most = bench.figures(result)
        bench.at_most(script[2], messages, "messages per operation", result)
        bench.at_most(script[3], median, "the median", result)
        bench.at_most(script[4], most, "the most", result)
      end)
    end

    it("works for any number of nodes, whatever their names are", function()
      for _, nodes in ipairs({ "--node-count 1", "--node-count 2", "--nodes zebra,ant,x-1" }) do
        run(script, "--rate 20 --time-limit 5 --latency 50 " .. nodes)
      end
    end)

    for tier, size in pairs(script.survives and PARTITIONED or {}) do
      it("loses nothing in partitions, for few more messages" .. tier, function()
        local calm = bench.figures(run(script, TASK .. size))
        local result = run(script, TASK .. size .. " --nemesis partition")
        assert(#result.faults > 0)
        local most = (1 + (script.extra or 0.5)) * calm
        bench.at_most(most, (bench.figures(result)), "messages per operation", result)
      end)
    end
  end)
end

describe("broadcast", function()
  for _, point in ipairs(PUBLISHED) do
    local messages, most, policy, window, tier = table.unpack(point)
    it(("beats %g messages within %d ms by %s"):format(messages, most, policy) .. tier, function()
      local result = bench.edited(HUB, "local policy = ",
        ("local policy = { policy = %q, window = %g }"):format(policy, window), TASK)
      local ours, _, latest = bench.figures(result)
      bench.at_most(most, latest, "the most", result)
      bench.at_most(messages, ours, "messages per operation", result)
    end)
  end

  for script, limits in pairs({
    [HUB] = { 30, 400, 600 }, ["challenges/broadcast_3e.lua"] = { 20, 1000, 2000 },
  }) do
    for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, 3 } }) do
      it(script .. " holds the limits of its challenge on a busy machine" .. tier, function()
        for seed = seeds[1], seeds[2] do
          local result = bench.valid(script,
            TASK .. "--nemesis pause --nemesis-interval 0.03 --seed " .. seed)
          for i, figure in ipairs({ bench.figures(result) }) do
            bench.at_most(limits[i], figure, "figure " .. i, result)
          end
        end
      end)
    end
  end

  for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, 20 } }) do
    it("of 3e repairs 5% loss quickly, for one message an operation" .. tier, function()
      for seed = seeds[1], seeds[2] do
        local result = bench.valid("challenges/broadcast_3e.lua",
          TASK .. "--loss 5% --seed " .. seed)
        local messages, median, most = bench.figures(result)
        bench.at_most(1.05, messages, "messages per operation", result)
        bench.at_most(1200, median, "the median", result)
        bench.at_most(7000, most, "the most", result)
      end
    end)
  end

  it("on a single node keeps its values there, and answers at once", function()
    local SINGLE = "challenges/broadcast_3a.lua"
    local result = bench.valid(SINGLE, "--node-count 1 --rate 100 --time-limit 10")
    assert.same({ 0, 0, 0 }, { bench.figures(result) })
    result = bench.run(SINGLE, "--node-count 2 --rate 50 --time-limit 5")
    assert(result.results.workload["lost-count"] > 0)
  end)

  it("by flooding loses values in a partition", function()
    local result = bench.run("challenges/broadcast_3b.lua", TASK .. "--nemesis partition")
    assert(result.results.workload["lost-count"] > 0)
  end)
end)
