-- #slow
-- The bench finds and explains the bug of each broken node within a few seeds, and passes correct
-- nodes.

local bench = dofile("tests/helpers/bench.lua")

local SEEDS = 20

local REGISTER = "--concurrency 2n --rate 100 --time-limit 10 --latency 10 "
  .. "--latency-dist exponential"
local LOAD = "--rate 50 --time-limit 10 --latency 20"
local PLAIN = "--node-count 3 --rate 100 --time-limit 20" -- as on the page of challenge 4
local CALM = "--rate 50 --time-limit 10 --latency 100"
local LONG_PARTITIONS = "--rate 20 --time-limit 40 --nemesis partition --nemesis-interval 15"
local PARTITION = LOAD .. " --nemesis partition --nemesis-interval 2"
local FAULTS = " --nemesis duplicate,loss,reorder,spike,pause --nemesis-interval 1"

-- A script, with its arguments; the workload; the options; and a pattern of what the screen is to
-- say.
local broken = {
  { "broadcast_no_cap.lua", "broadcast", LONG_PARTITIONS, "values? lost" },
  { "broadcast_fire_and_forget.lua", "broadcast", PARTITION, "values? lost" },
  { "broadcast_batches.lua", "broadcast", PARTITION, "values? lost" },
  { "unique_ids_floats.lua", "unique-ids", "--rate 1000 --time-limit 2 --node-count 3",
    "ids? handed out more than once" },
  { "lin_kv_stale_reads.lua", "lin-kv", REGISTER, "not linearizable" },
  { "lin_kv_proxy.lua seq-kv", "lin-kv", REGISTER, "not linearizable" },
  { "lin_kv_proxy.lua lww-kv", "lin-kv", REGISTER, "not linearizable" },
  { "lin_kv_split_cas.lua", "lin-kv", REGISTER, "not linearizable" },
  { "lin_kv_apart.lua", "lin-kv", REGISTER, "not linearizable" },
  { "lin_kv_says_failed.lua", "lin-kv", REGISTER, "not linearizable" },
  { "lin_kv_retries.lua", "lin-kv", REGISTER, "not linearizable" },
  { "counter_fire_and_forget.lua", "g-counter", PARTITION, "final reads? wrong" },
  { "counter_fire_and_forget.lua", "pn-counter", PARTITION, "final reads? wrong" },
  { "counter_counts_twice.lua", "pn-counter", PARTITION, "final reads? wrong" },
  { "counter_split_add.lua", "g-counter", LOAD, "final reads? wrong" },
  { "counter_split_add.lua", "g-counter", PLAIN, "final reads? wrong" },
  { "counter_cas.lua seq-kv", "g-counter", LOAD, "final reads? wrong" },
  { "counter_identity_cas.lua", "g-counter", LOAD, "final reads? wrong" },
  { "g_set_flood.lua", "g-set", PARTITION, "values? lost" },
  { "g_set_one_key.lua", "g-set", LOAD, "values? lost" },
  { "g_set_one_key.lua", "g-set", PLAIN, "values? lost" },
  { "g_set_forgets.lua", "g-set", LOAD, "values? lost" },
}

-- These broken nodes pass here; their bugs need other conditions.
local passes = {
  { "broadcast_no_cap.lua", "broadcast", CALM },
  { "broadcast_fire_and_forget.lua", "broadcast", CALM },
  { "broadcast_batches.lua", "broadcast", CALM },
  { "broadcast_full_state.lua", "broadcast", PARTITION },
  { "broadcast_twice.lua", "broadcast", LOAD .. " --time-limit 2" },
  { "g_set_twice.lua", "g-set", LOAD },
  { "counter_refuses.lua", "g-counter", LOAD },
}

local right = {
  { "lin_kv_proxy.lua", "lin-kv", REGISTER },
  { "lin_kv_proxy.lua", "lin-kv", REGISTER .. FAULTS },
  { "lin_kv_owner.lua", "lin-kv", REGISTER .. " --nemesis partition --nemesis-interval 2" },
  { "lin_kv_owner.lua", "lin-kv", REGISTER .. FAULTS },
  { "counter_push.lua", "g-counter", PARTITION },
  { "counter_push.lua", "pn-counter", LOAD .. FAULTS },
  { "counter_seq_kv.lua", "pn-counter", LOAD .. FAULTS },
  { "g_set_push.lua", "g-set", PARTITION },
  { "g_set_push.lua", "g-set", LOAD .. FAULTS },
}

local function run(folder, case, seed)
  return bench.run(("tests/sim/%s/%s"):format(folder, case[1]),
    ("-w %s %s --seed %d"):format(case[2], case[3], seed))
end

describe("the bench finds what is wrong with", function()
  for _, case in ipairs(broken) do
    it(("%s as %s"):format(case[1], case[2]), function()
      local found
      for seed = 1, SEEDS do
        local one = run("broken", case, seed)
        if one.results.workload["valid?"] == false then
          found = one
          break
        end
      end
      assert(found, "not within " .. SEEDS .. " seeds")
      local wrong = {}
      require("sim.diagnosis.words")[case[2]].bad(found.results.workload, wrong)
      assert(table.concat(wrong, ", "):find(case[4]), table.concat(wrong, ", "))
    end)
  end
end)

describe("where it is not looked for, the bench does not find what is wrong with", function()
  for _, case in ipairs(passes) do
    it(case[1], function()
      assert.is_true(run("broken", case, 1).results["valid?"])
    end)
  end
end)

describe("full state in every message", function()
  local function longest(seconds, more)
    return run("broken", { "broadcast_full_state.lua", "broadcast",
      ("--rate 100 --latency 10 --time-limit %d %s"):format(seconds, more or "") }, 1)
  end

  it("makes lines that grow with time, as the results say", function()
    local short = longest(5).results.net.servers["longest-line"]
    local long = longest(20).results.net.servers["longest-line"]
    assert(long.bytes > 3 * short.bytes, long.bytes .. " after " .. short.bytes)
    assert.matches("^n%d$", long.src)
    assert.matches("^n%d$", long.dest)
  end)

  it("fails where there is a limit to lines, with who sent it", function()
    local results = longest(20, "--max-line 2048").results
    assert.is_false(results["valid?"])
    local problem = results.exceptions.exceptions[1]
    assert.matches("^n%d sent n%d a line of 20%d%d bytes, where at most 2048 are allowed$",
      problem.text)
    local bytes = tonumber(problem.text:match("of (%d+) bytes"))
    assert.equal(bytes, results.net.servers["longest-line"].bytes)
    assert.is_true(longest(5, "--max-line " .. bytes).results["valid?"])
  end)
end)

describe("the bench finds nothing wrong with", function()
  for _, case in ipairs(right) do
    local name = ("%s as %s %s"):format(case[1], case[2], case[3]:match("%-%-nemesis %S+") or "")
    for tier, seeds in pairs({ [""] = { 1, 1 }, [", with more seeds #full"] = { 2, SEEDS } }) do
      it(name .. tier, function()
        for seed = seeds[1], seeds[2] do
          local one = run("right", case, seed)
          assert(one.results["valid?"] == true, ("%s: valid? %s"):format(one.command,
            tostring(one.results["valid?"])))
        end
      end)
    end
  end
end)
