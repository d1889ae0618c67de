-- What ten times the nodes, the rate and the time limit cost for each workload. Processor time and
-- memory stand beside the growth of the messages: their number or, since the replies to reads grow
-- with the run, the bytes of the history, whichever grows more. Three scripts also grow from 100 to
-- 1,000 nodes.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local growth = {}

local AIM = 1.5 -- times the growth of the messages
local BASE = { nodes = 5, rate = 100, time = 10 }

local SCRIPTS = {
  { "echo", "echo_1" }, { "unique-ids", "unique_ids_2" }, { "broadcast", "broadcast_3e" },
  { "g-set", "g_set" }, { "g-counter", "g_counter_4" }, { "pn-counter", "pn_counter" },
  { "kafka", "kafka_5c" }, { "lin-kv", "lin_kv" }, { "txn-list-append", "txn_list_append" },
  { "txn-rw-register", "txn_6c", "read-committed" },
}

-- Runs a workload with ten times one of the sizes. There are enough clients for the rate.
local function run(bench, case, grown)
  local function size(name)
    return BASE[name] * (name == grown and 10 or 1)
  end
  local store = bench.folder .. "/store"
  local cost = bench.measure("feed", "/dev/null", ("./sim test challenges/%s.lua -w %s "
    .. "--node-count %d --rate %d --time-limit %d --concurrency 100 --latency 10 --no-report "
    .. "--store %s%s"):format(case[2], case[1], size("nodes"), size("rate"), size("time"), store,
    case[3] and " --consistency-models " .. case[3] or ""))
  local results = assert(json.decode(shell.read(store .. "/latest/results.json")))
  local history <close> = assert(io.open(store .. "/latest/history.jsonl"))
  cost.messages, cost.bytes = results.net.all["send-count"], history:seek("end")
  os.execute("rm -rf " .. store)
  return cost
end

local LARGE = {
  { "3e", "broadcast_3e.lua" }, { "batch", "broadcast_3d.lua policy=batch topology=random:4" },
  { "the counter", "g_counter_4.lua -w g-counter --quiet-time 40" },
}

-- Returns the processor time, the memory and the number of messages of a large cluster.
local function run_large(bench, words, nodes)
  local store = bench.folder .. "/store"
  local cost = bench.measure("feed", "/dev/null", ("./sim test challenges/%s --node-count %d "
    .. "--latency 100 --rate 20 --time-limit 20 --store %s"):format(words, nodes, store))
  local results = assert(json.decode(shell.read(store .. "/latest/results.json")))
  cost.messages = results.net.all["send-count"]
  os.execute("rm -rf " .. store)
  return cost
end

local function compare_large(bench, title, words)
  local base, large = run_large(bench, words, 100), run_large(bench, words, 1000)
  bench.report({ group = "growth", unit = "s", name = title .. ", 1,000 nodes, CPU",
    figure = large.cpu_s })
  for _, kind in ipairs({ { "cpu_s", "CPU" }, { "rss_kb", "memory" } }) do
    bench.report({ group = "growth", unit = "times", target = 1 / AIM,
      name = ("%s, from 100 nodes, %s"):format(title, kind[2]),
      figure = large[kind[1]] / base[kind[1]], baseline = large.messages / base.messages })
  end
end

-- Commands whose job grows with the nodes, and the smaller of their two sizes.
local BY_NODES = {
  { "topology line", "topology line", 10000 },
  { "topology random:4", "topology random:4", 10000 },
  { "membership", "test challenges/membership/swim.lua --store STORE", 20 },
}

local function compare_nodes(bench, title, words, nodes)
  local store = bench.folder .. "/store"
  local function seconds(count)
    local command = ("./sim %s --node-count %d"):format(words:gsub("STORE", store), count)
    return bench.measure("feed", "/dev/null", command).cpu_s
  end
  bench.report({ group = "growth", unit = "times", most = 12, name = title .. ", 10 x nodes, CPU",
    figure = seconds(10 * nodes) / seconds(nodes) })
  os.execute("rm -rf " .. store)
end

function growth.run(bench)
  for _, case in ipairs(BY_NODES) do
    if bench.wants("growth of " .. case[1]) then
      compare_nodes(bench, table.unpack(case))
    end
  end
  for _, case in ipairs(LARGE) do
    if bench.wants("growth to 1,000 nodes of " .. case[1]) then
      compare_large(bench, case[1], case[2])
    end
  end
  for _, case in ipairs(SCRIPTS) do
    if bench.wants("growth of " .. case[1]) then
      local base = run(bench, case)
      for _, grown in ipairs({ "nodes", "rate", "time" }) do
        local large = run(bench, case, grown)
        local messages = math.max(large.messages / base.messages, large.bytes / base.bytes)
        for _, kind in ipairs({ { "cpu_s", "CPU" }, { "rss_kb", "memory" } }) do
          bench.report({ group = "growth", unit = "times", target = 1 / AIM,
            name = ("%s, 10 x %s, %s"):format(case[1], grown, kind[2]),
            figure = large[kind[1]] / base[kind[1]], baseline = messages })
        end
      end
    end
  end
end

return growth
