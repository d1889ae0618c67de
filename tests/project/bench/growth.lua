-- What ten times the nodes, the rate and the time limit cost for each workload. Processor time and
-- memory stand beside the growth of the messages: their number or, since the replies to reads grow
-- with the run, the bytes of the history, whichever grows more.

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

function growth.run(bench)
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
