-- The nodes that are known to be right, and the faults that each survives. Unless CLAIMS says
-- otherwise, that is all faults but kill, which takes its memory.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

local PATHS = "challenges/*.lua challenges/variants/kafka_5c_durable.lua tests/sim/right/*.lua"

local LOW_MEMORY = "low-memory,tests/challenges/low_memory_only.lua" -- with and without a restart

local solutions = {}

--- All faults but those in a text.
function solutions.all_but(text)
  local chosen = {}
  for _, name in ipairs(faults.names) do
    if not (" " .. text .. " "):find(" " .. name .. " ", 1, true) then
      chosen[#chosen + 1] = name
    end
  end
  return chosen
end

-- A node that repeats nothing does not survive these.
local LOSSY = "kill partition cut one-way loss peer-loss"
local ALONE = "--node-count 1 "

-- Workloads whose solutions acknowledge a change before another node has it, or wait for all nodes.
local NEEDS_ALL = { broadcast = true, ["g-set"] = true, ["g-counter"] = true,
  ["pn-counter"] = true, kafka = true }

local function also_durable(options)
  return {
    { but = "kill", options = options },
    { but = "", options = options, arguments = "durable=true" },
  }
end

-- By file: a list of cases, or one. Each has `but`, the faults that the node does not survive,
-- `options`, and `arguments` of the script.
local CLAIMS = {
  ["echo_1.lua"] = { but = "" },
  ["unique_ids_2.lua"] = {
    { but = "kill" }, -- who starts again on a clock that has gone back repeats its ids
    { but = "skew" },
    { but = "", arguments = "durable=true" },
    { but = "", arguments = "counter" },
    { but = "", arguments = "uuid7" },
  },
  ["broadcast_3a.lua"] = also_durable(ALONE),
  ["broadcast_3b.lua"] = { but = LOSSY },
  ["broadcast_3c.lua"] = also_durable(),
  ["broadcast_3d.lua"] = also_durable(),
  ["broadcast_3e.lua"] = also_durable(),
  ["g_counter_4.lua"] = also_durable("-w g-counter "),
  ["kafka_5a.lua"] = also_durable(ALONE),
  ["kafka_5b.lua"] = { but = "", has_long_lines = true }, -- a block is one value of the store
  ["kafka_5c_durable.lua"] = { but = "" },
  ["txn_6a.lua"] = {
    { but = "kill", options = "-w txn-rw-register --node-count 1 " },
    { but = "kill", options = "-w txn-list-append --node-count 1 " },
    { but = "", options = "-w txn-list-append --node-count 1 ", arguments = "durable=true" },
  },
  ["txn_6b.lua"] = also_durable(
    "-w txn-rw-register --node-count 2 --consistency-models read-atomic "),
  ["txn_6c.lua"] = also_durable("-w txn-rw-register --consistency-models causal "),
  ["lin_kv.lua"] = also_durable("-w lin-kv "),
  ["txn_list_append.lua"] = also_durable("-w txn-list-append "),
  ["g_set.lua"] = also_durable("-w g-set "),
  ["pn_counter.lua"] = also_durable("-w pn-counter "),
  ["counter_push.lua"] = {
    { but = "kill", options = "-w g-counter " },
    { but = "kill", options = "-w pn-counter " },
  },
  -- A write that is slow is repeated before it has come. The late one undoes the one after it.
  ["counter_seq_kv.lua"] = { but = "kill spike hold delay", options = "-w pn-counter " },
  ["g_set_push.lua"] = { but = "kill", options = "-w g-set " },
  ["lin_kv_proxy.lua"] = { but = "", options = "-w lin-kv " },
  ["lin_kv_owner.lua"] = { but = "kill", options = "-w lin-kv " },
}

--- The correct nodes whose files have a text in their names: `{path, case}`.
function solutions.find(text)
  local found = {}
  local pipe <close> = assert(io.popen("ls " .. PATHS))
  for path in pipe:lines() do
    local file = path:match("[^/]+$")
    local claims = CLAIMS[file] or { but = "kill" }
    local is_asked = file:find(text or "", 1, true)
    for _, case in ipairs(is_asked and (claims.but and { claims } or claims) or {}) do
      found[#found + 1] = { path = path, case = case }
    end
  end
  return found
end

-- The services of challenges/examples. Each has a workload of its own, NAME_workload.lua.
local EXAMPLES = {
  { name = "cart", but = "", has_disk = true, also = LOW_MEMORY },
  { name = "registry", but = "", also = "drift," .. LOW_MEMORY },
  { name = "lock", but = "", has_disk = true, also = "drift," .. LOW_MEMORY },
}

--- The same for the examples. Only `make test-false-alarms` takes them, since their workloads are
--- files.
function solutions.examples(text)
  local found = {}
  for _, example in ipairs(EXAMPLES) do
    local path = "challenges/examples/" .. example.name
    if (example.name .. ".lua"):find(text or "", 1, true) then
      table.insert(found, { path = path .. ".lua", case = { but = example.but, also = example.also,
        has_disk = example.has_disk, options = "-w " .. path .. "_workload.lua " } })
    end
  end
  return found
end

--- Whether a node keeps its data through a kill, on a disk.
function solutions.has_disk(node)
  return (node.path .. " " .. (node.case.arguments or "")):find("durable") ~= nil
    or node.case.arguments == "counter" or node.case.has_disk == true
end

--- All faults that a node survives, with those that explore draws only on request.
function solutions.survived(node)
  local names = solutions.all_but(node.case.but)
  if lists.contains(names, "partition") then
    table.insert(names, "region")
  end
  if lists.contains(names, "kill") then
    table.insert(names, "churn")
  end
  if not NEEDS_ALL[solutions.workload(node)] and not node.path:find("owner") then
    table.insert(names, "crash")
  end
  return names
end

--- The name of a node in a table.
function solutions.name(node)
  local workload = (node.case.options or ""):match("%-w ([^ /]+) ")
  return table.concat({ node.path:match("[^/]+$"), node.case.arguments or workload }, " ")
end

--- The workload of a node.
function solutions.workload(node)
  local file = node.path:match("[^/]+$")
  return (node.case.options or ""):match("%-w (%S+)") or file:match("^unique") and "unique-ids"
    or file:match("^%l+")
end

--- Whether a node works only without others.
function solutions.is_alone(node)
  return (node.case.options or ""):find("--node-count 1 ", 1, true) ~= nil
end

return solutions
