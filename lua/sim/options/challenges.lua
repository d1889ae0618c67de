--- The conditions and limits of the challenges, and figures that others have published, for
-- `./sim challenge`, the atlas, and the pages of runs and comparisons.
-- @module sim.options.challenges

local description = require "sim.options.description"
local fault_sources = require "sim.nemesis.sources"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local parser = require "sim.options.parser"

local challenges = {}

--- Where the published solutions are, by author.
challenges.links = {
  DnMllr = "https://github.com/DnMllr/gossip-glomers",
  dstdfx = "https://github.com/dstdfx/dist-sys",
  fersilva16 = "https://github.com/fersilva16/fly-dist-sys",
  itsaphel = "https://github.com/itsaphel/dist-sys",
  maszlasz = "https://github.com/maszlasz/Gossip-Glomers",
  teivah = "https://github.com/teivah/gossip-glomers",
  virajac0 = "https://github.com/virajac0/maelstrom-dist-sys",
}

--- The tables of the atlas:
--
--   - name, title
--   - options: the conditions, as options of ./sim test
--   - unit: what its latencies measure
--   - limits: `{name, servers, median, most}`: without faults, a solution must stay below these
--     messages per operation and milliseconds
--   - published: `{name, who, servers, median, most}`: one run each under Maelstrom, on two cores
challenges.list = {
  {
    name = "2", title = "unique ids", unit = "answer",
    options = "-w unique-ids --node-count 3 --rate 1000 --time-limit 10",
  },
  {
    name = "3d and 3e", title = "broadcast", unit = "stable everywhere",
    options = "-w broadcast --node-count 25 --rate 100 --time-limit 20 --latency 100",
    limits = {
      { name = "3d", servers = 30, median = 400, most = 600 },
      { name = "3e", servers = 20, median = 1000, most = 2000 },
    },
    published = {
      { "everyone to everyone, no acknowledgements", "fersilva16", 11.88, 77, 135 },
      { "everyone to everyone, backup", "dstdfx", 14.7, 78, 102 },
      { "star, acknowledgement per value", "teivah", 24.4, 176, 209 },
      { "star, growing time-outs", "maszlasz", 22, 170, 220 },
      { "star, batches both ways", "virajac0", 22.8, 177, 237 },
      { "star, 100 ms ticks, acknowledged by rpc", "maszlasz", 5.86, 198, 354 },
      { "buffer per node, flushed by a timer", "maszlasz", 8.5, 250, 390 },
      { "tree4, retry queue", "itsaphel", 24.1, 365, 516 },
      { "star, leaf 100 ms, hub 500 ms", "DnMllr", 4.51, 277, 628 },
      { "star, unsynchronised 300 ms ticks", "virajac0", 2.48, 419, 702 },
      { "star, batches both ways", "virajac0", 2.80, 269, 757 },
      { "star, 500 ms batches, acknowledgements", "teivah", 1.74, 746, 1078 },
      { "mesh, 1.5 s, full set", "fersilva16", 4.17, 793, 1572 },
    },
  },
  {
    name = "4", title = "grow-only counter", unit = "answer",
    options = "-w g-counter --node-count 3 --rate 100 --time-limit 20",
    published = {
      { "own total pushed per add, no kv", "fersilva16", 0.68 },
      { "own seq-kv key, 500 ms gossip", "dstdfx", 1.47 },
    },
  },
  {
    name = "5b and 5c", title = "kafka-style log", unit = "lag",
    options = "-w kafka --concurrency 2n --rate 1000 --time-limit 20 --node-count 2",
    published = {
      { "5c: leader, pushed replicas, local polls (has a race)", "fersilva16", 0.76, nil, 1130 },
      { "5b: whole log as one lin-kv value", "virajac0", 4.73 },
      { "5b: lin-kv offsets, seq-kv entries", "dstdfx", 12.7 },
    },
  },
  {
    name = "6b and 6c", title = "transactions", unit = "answer",
    options = "-w txn-rw-register --concurrency 2n --rate 1000 --time-limit 20 --converge "
      .. "--node-count 2 --consistency-models read-committed",
    published = {
      { "one replicate rpc per transaction", "fersilva16", 1.51 },
      { "one replicate rpc per transaction", "teivah", 2.65 },
    },
  },
  {
    name = "lin-kv", title = "linearizable registers", unit = "answer",
    options = "-w lin-kv --node-count 5 --concurrency 10 --rate 100 --time-limit 20 --latency 10",
  },
  {
    name = "list-append", title = "transactions over lists", unit = "answer",
    options = "-w txn-list-append --node-count 5 --concurrency 10 --rate 100 --time-limit 20 "
      .. "--latency 10",
  },
  {
    name = "g-set", title = "grow-only set", unit = "stable everywhere",
    options = "-w g-set --node-count 5 --rate 100 --time-limit 20 --latency 10",
  },
  {
    name = "pn-counter", title = "up-down counter", unit = "answer",
    options = "-w pn-counter --node-count 5 --rate 100 --time-limit 20 --latency 10",
  },
}

for _, challenge in ipairs(challenges.list) do
  challenges[challenge.name] = challenge
  for i, row in ipairs(challenge.published or {}) do
    challenge.published[i] = { name = row[1], who = row[2], servers = row[3], median = row[4],
      most = row[5] }
  end
end

local broadcast = challenges["3d and 3e"]

-- What --converge checks at the end of a run.
local SAME_DATA, COMMITS = "a comparison of the nodes' data", "a check of the commits"

-- In a run of 20 s, every second node is cut off from 1 to 3 s, which loses messages that are under
-- way. Then n3 is cut off from 5 to 20 s, which outlasts a bounded retry. The long quiet time
-- spares a node that backs off.
local PARTITIONS = {
  fault = "partition",
  changes = function(opts)
    local function cut_off(nodes, from, to)
      return { name = "partition", nodes = nodes, from = from * opts.time_limit / 20,
        to = to * opts.time_limit / 20 }
    end
    local ids, every_second = opts.nodes, {}
    for i = 2, #ids, 2 do
      table.insert(every_second, ids[i])
    end
    return { ["quiet-time"] = opts.quiet_time or 30,
      faults = { cut_off(every_second, 1, 3), cut_off({ ids[4] or ids[#ids] }, 5, 20) } }
  end,
}

--- The challenges of https://fly.io/dist-sys in their order, and by name: name, title, our
-- solution, and the options on its page. Those with limits also have `limits` and `published`.
-- `check` ends the run of that command. `also` is a second run, with a fault that the page asks a
-- solution to survive. See sim.options.challenge_runs.
challenges.tasks = {
  { name = "1", title = "Echo", script = "echo_1",
    options = "-w echo --node-count 1 --time-limit 10" },
  { name = "2", title = "Unique ids", script = "unique_ids_2", options = "-w unique-ids "
    .. "--node-count 3 --rate 1000 --time-limit 30 --availability total --nemesis partition" },
  { name = "3a", title = "Broadcast on one node", script = "broadcast_3a",
    options = "-w broadcast --node-count 1 --rate 10 --time-limit 20" },
  { name = "3b", title = "Broadcast on several nodes", script = "broadcast_3b", check = SAME_DATA,
    options = "-w broadcast --node-count 5 --rate 10 --time-limit 20" },
  { name = "3c", title = "Broadcast through partitions", script = "broadcast_3c", check = SAME_DATA,
    options = "-w broadcast --node-count 5 --rate 10 --time-limit 20 --nemesis partition" },
  { name = "3d", title = "Efficient broadcast: quick", script = "broadcast_3d",
    options = broadcast.options, limits = broadcast.limits[1], published = broadcast.published,
    check = SAME_DATA, also = PARTITIONS },
  { name = "3e", title = "Efficient broadcast: few messages", script = "broadcast_3e",
    options = broadcast.options, limits = broadcast.limits[2], published = broadcast.published,
    check = SAME_DATA, also = PARTITIONS },
  { name = "4", title = "Grow-only counter", script = "g_counter_4", check = SAME_DATA,
    options = "-w g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition" },
  { name = "5a", title = "Kafka-style log on one node", script = "kafka_5a", check = COMMITS,
    options = "-w kafka --node-count 1 --concurrency 2n --rate 1000 --time-limit 20" },
  { name = "5b", title = "Kafka-style log on several nodes", script = "kafka_5b", check = COMMITS,
    options = "-w kafka --node-count 2 --concurrency 2n --rate 1000 --time-limit 20" },
  { name = "5c", title = "Efficient kafka-style log", script = "kafka_5c", check = COMMITS,
    options = "-w kafka --node-count 2 --concurrency 2n --rate 1000 --time-limit 20" },
  { name = "6a", title = "Transactions on one node", script = "txn_6a",
    options = "-w txn-rw-register --node-count 1 --concurrency 2n --rate 1000 --time-limit 20 "
      .. "--consistency-models read-uncommitted --availability total" },
  { name = "6b", title = "Read-uncommitted transactions", script = "txn_6b", check = SAME_DATA,
    options = "-w txn-rw-register --node-count 2 --concurrency 2n --rate 1000 --time-limit 20 "
      .. "--consistency-models read-uncommitted --availability total --nemesis partition" },
  { name = "6c", title = "Read-committed transactions", script = "txn_6c", check = SAME_DATA,
    options = "-w txn-rw-register --node-count 2 --concurrency 2n --rate 1000 --time-limit 20 "
      .. "--consistency-models read-committed --availability total --nemesis partition" },
}

--- Maelstrom's other workloads as challenges, with options from its tutorial. `served` is the share
-- of operations that must get an answer for a pass without doubts.
challenges.others = {
  { name = "g-set", title = "Grow-only set", script = "g_set", check = SAME_DATA,
    options = "-w g-set --node-count 5 --rate 10 --time-limit 30 --nemesis partition" },
  { name = "pn-counter", title = "Up-down counter", script = "pn_counter", check = SAME_DATA,
    options = "-w pn-counter --node-count 5 --rate 10 --time-limit 30 --nemesis partition" },
  { name = "txn-list-append", title = "Serializable transactions", script = "txn_list_append",
    check = SAME_DATA,
    options = "-w txn-list-append --node-count 2 --rate 100 --time-limit 10" },
  { name = "lin-kv", title = "Linearizable registers", script = "lin_kv",
    check = SAME_DATA, served = 0.5,
    options = "-w lin-kv --node-count 3 --concurrency 4n --rate 30 --time-limit 60 "
      .. "--nemesis partition" },
}

--- Both lists in one.
challenges.all = lists.append(lists.append({}, challenges.tasks), challenges.others)

for _, task in ipairs(challenges.all) do
  challenges.tasks[task.name] = task
end

-- Returns the published solution that meets the limits with the fewest messages.
local function best_published(task)
  local limits, best = task.limits, nil
  for _, row in ipairs(task.published) do
    if row.servers < limits.servers and row.median < limits.median and row.most < limits.most
      and not (best and best.servers <= row.servers) then
      best = row
    end
  end
  return best
end

-- The figures that count: the key, the label in tables that scripts read, and the name for people.
local ROWS = {
  { "servers", "messages per operation", "messages per operation", format.ratio, "" },
  { "median", "%s, median ms", "median %s", format.milliseconds, " ms" },
  { "most", "%s, max ms", "maximum %s", format.milliseconds, " ms" },
}

local LATENCIES = { ["stable everywhere"] = "stable latency", ["lag of polls"] = "lag of polls",
  answer = "reply time" }

--- Returns the name for people of the latency in the figures of a run, such as "stable latency".
-- @tparam table figures see sim.run.results
function challenges.latency_name(figures)
  return LATENCIES[figures.unit] or figures.unit
end

--- Whether the latency limits apply to a run's figures. If no read showed a value, the run has no
--- stable latency, and its figures have the reply time instead.
-- @tparam table figures see sim.run.results
function challenges.has_latency(figures)
  return figures.unit ~= "answer"
end

--- Says whether a run passes its challenge.
-- @tparam table task of challenges.tasks
-- @tparam table figures see sim.run.results
-- @treturn boolean whether it passes
-- @treturn {table,...} its figures as texts: key, label, name, value, unit; and if the challenge
--   has limits, limit, is_met, and published, the figure of the best published solution
-- @treturn string the author of that solution, or nil
function challenges.judge(task, figures)
  local is_passed, rows, best = figures.valid == true, {}, task.limits and best_published(task)
  for i, row in ipairs(ROWS) do
    local key, label, name, text, unit = table.unpack(row)
    local figure = figures[key]
    rows[i] = { key = key, label = label:format(figures.unit), value = text(figure), unit = unit,
      name = name:format(challenges.latency_name(figures)) }
    if best and (key == "servers" or challenges.has_latency(figures)) then
      rows[i].limit, rows[i].published = format.whole(task.limits[key]), text(best[key])
      rows[i].is_met = figure < task.limits[key]
      is_passed = is_passed and rows[i].is_met
    end
  end
  return is_passed, rows, best and best.who
end

local descriptions = {} -- by their options, since challenges.find needs all of them for each run

--- The description of the run of a challenge or a task, without a program.
function challenges.describe(challenge)
  local text = challenge.options
  if not descriptions[text] then
    local words = kinds.command_words("x.lua " .. text)
    descriptions[text] = description.vary(assert(parser.parse_run(words)), { bin = false })
  end
  return descriptions[text]
end

--- The options of a task as `presets` of a command, see sim.commands.
-- @tparam string name
-- @tparam table given the options that the user gave
function challenges.presets(name, given)
  local presets = description.copy(challenges.describe(challenges.tasks[name])).given
  if given.nodes then
    presets["node-count"] = nil
  end
  return presets
end

--- The same for a search, which draws its load and its faults.
function challenges.search_presets(name, given)
  local presets = challenges.presets(name, given)
  presets.rate, presets["time-limit"], presets.nemesis = nil, nil, nil
  return presets
end

--- The `presets` of a command that has the option --challenge.
function challenges.presets_of(opts)
  return opts.challenge and challenges.presets(opts.challenge, opts.given) or {}
end

--- That option, for commands that do single runs.
challenges.option = { name = "challenge", takes = "NAME", shown = "none",
  values = lists.map(challenges.all, function(task) return task.name end),
  help = "Take the options of a challenge, such as 3e, and show which of its limits a run exceeds" }

--- Whether a run has no faults. Only then do limits hold.
function challenges.is_plain(opts)
  return not fault_sources.names(opts)[1] and (opts.loss or 0) == 0
end

--- The limits of a challenge that a run misses, as rows of challenges.judge.
-- @tparam[opt] string name
-- @tparam table figures see sim.run.results
-- @tparam table opts the description of the run
function challenges.missed(name, figures, opts)
  local task = challenges.tasks[name]
  if not (task and task.limits and challenges.is_plain(opts)) or figures.is_empty then
    return {}
  end
  return lists.filter((select(2, challenges.judge(task, figures))), function(row)
    return row.is_met == false
  end)
end

-- Figures are comparable where these options are the same. The time limit changes little.
local CONDITIONS = { "workload", "node_count", "concurrency", "rate", "latency", "latency_dist" }

--- Finds the challenge with the same conditions as a run.
-- @tparam string workload
-- @tparam table opts see sim.options.table
-- @treturn table of the list above, or nil
function challenges.find(workload, opts)
  for _, challenge in ipairs(challenges.list) do
    local asked, is_same = challenges.describe(challenge), true
    for _, key in ipairs(CONDITIONS) do
      is_same = is_same and asked[key] == (key == "workload" and workload or opts[key])
    end
    if is_same then
      return challenge
    end
  end
end

return challenges
