-- A user who copied one of the release's workloads or faults into a file gets the same verdict from
-- it today.

local shell = dofile("tests/helpers/shell.lua")

local LOAD = "--node-count 3 --concurrency 2n --time-limit 2 --rate 30 --latency 10 --no-report"

-- A solution for each workload, by the name of its file.
local SOLUTIONS = {
  echo = "echo_1.lua", unique_ids = "unique_ids_2.lua", broadcast = "broadcast_3c.lua",
  g_set = "g_set.lua", g_counter = "g_counter_4.lua", pn_counter = "pn_counter.lua",
  kafka = "kafka_5b.lua", lin_kv = "lin_kv.lua", txn_list_append = "txn_list_append.lua",
  txn_rw_register = "txn_6c.lua --consistency-models read-committed",
}

-- Puts the other files of a workload into its copy.
local function with_parts(release, source, modules)
  for _, name in ipairs(modules) do
    local text = release:read(("lua/%s.lua"):format(name:gsub("%.", "/")))
    source = source:gsub('require "' .. name .. '"', function()
      return text and ("(function()\n%s\nend)()"):format(text)
    end)
  end
  return source
end

-- Runs a test with a copy on both sides. Returns 1 if the release can run it, and otherwise 0.
local function check(release, name, source, arguments)
  for _, folder in pairs(release.folders) do
    shell.write(folder .. "/" .. name, source)
  end
  local command = ("./sim test %s %s"):format(arguments, LOAD)
  local old, new = release:run("old", command), release:run("new", command)
  if old.status > 2 then
    return 0
  end
  release:expect(old.status == new.status and not new.err:find("traceback"),
    "%s: exit status %d, and today %d\n%s", command, old.status, new.status,
    (new.err .. new.out):sub(1, 300))
  return 1
end

-- The `name` and `text` of each fault.
local function faults_of(release)
  local sources = {}
  for _, path in ipairs(release:files("lua/sim/nemesis/faults/*.lua")) do
    if not path:find("/init%.lua$") then
      sources[#sources + 1] = { name = path:match("([^/]*)%.lua$"), text = release:read(path) }
    end
  end
  return sources
end

return function(release)
  local workloads, faults, all_faults = 0, 0, faults_of(release)
  for _, path in ipairs(release:files("lua/sim/workloads/*.lua")) do
    local name = path:match("([^/]*)%.lua$")
    if SOLUTIONS[name] then
      local copy = "my_" .. name .. ".lua"
      local count = check(release, copy,
        with_parts(release, release:read(path), { "sim.workloads.kafka_load" }),
        ("challenges/%s -w %s"):format(SOLUTIONS[name], copy))
      release:expect(count == 1, "the release cannot run a copy of its workload %s", name)
      workloads = workloads + count
    end
  end
  for _, fault in ipairs(all_faults) do
    local copy = "my_" .. fault.name .. ".lua"
    faults = faults + check(release, copy, fault.text, ("challenges/unique_ids_2.lua --nemesis %s "
      .. "--nemesis-interval 0.5%s"):format(copy,
      fault.name == "region" and " --network world" or ""))
  end
  assert(workloads > 0 and faults > 0, "the release runs no copies")
  return ("%d workloads, %d of %d faults"):format(workloads, faults, #all_faults)
end
