-- What nodes of the release wrote to their disks opens today, with every value: logs in real files,
-- and the state of each durable script, Raft's among them, on the simulated disks of a cluster.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local INIT = '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0"]}}\n'

-- Each case runs if the release has the script and its parameters: see fixtures/cluster.lua.
local CASES = {
  { "lin_kv.lua", "durable=true", kind = "kv", nodes = 1, writes = 20 },
  { "lin_kv.lua", "durable=true", kind = "kv", nodes = 3, writes = 1100 }, -- with a snapshot
  { "txn_list_append.lua", "durable=true", kind = "txn", nodes = 3, writes = 1100 },
  { "kafka_5a.lua", "durable=true", kind = "kafka", nodes = 1, writes = 200 },
  { "kafka_5c.lua", "durable=true", kind = "kafka", nodes = 3, writes = 200 },
  { "variants/kafka_5c_durable.lua", "copies=1", kind = "kafka", nodes = 3, writes = 200 },
  { "examples/cart.lua", kind = "cart", nodes = 3, writes = 1100 }, -- a map's log
  { "examples/lock.lua", "snapshot=20", kind = "lock", nodes = 3, writes = 50 }, -- Raft's timers
}

local disks = {}

local function ask_logs(release, side, request)
  local out = release:output(side, "./node --data data " .. release:fixture("logs.lua"), INIT
    .. ('{"src":"c0","dest":"n0","body":{"type":"%s","msg_id":2}}\n'):format(request))
  local reply = assert(json.decode(out:match("([^\n]*)\n$"))).body
  return assert(reply.logs, reply.text)
end

local function name_of(case)
  return ("%s-%d"):format(case[1]:match("[%w_]+%.lua"), case.nodes)
end

-- The old side writes the disks of a case, and the new one reads them.
local function run_cluster(release, side, case, top)
  return json.decode(release:output(side, ("./node --lua %s %s %s %s %s"):format(
    release:fixture("cluster.lua"), side == "old" and "write" or "read",
    shell.quote(top .. "/challenges/" .. case[1]), shell.quote(json.encode({
      argument = case[2], kind = case.kind, nodes = case.nodes, writes = case.writes })),
    shell.quote(("%s/%s.disks"):format(release.folders.old, name_of(case))))))
end

function disks.write(release)
  ask_logs(release, "old", "fill")
  release:output("old", "cp -R data filled")
  release:note("logs", ask_logs(release, "old", "dump"))
  release:output("old", "rm -r data")
  for _, case in ipairs(CASES) do
    local path = "challenges/" .. case[1]
    if release:read(path)
      and release:run("old", "./node --check " .. path .. " " .. (case[2] or "")).status == 0 then
      release:note(name_of(case), run_cluster(release, "old", case, release.tree))
    end
  end
end

local function read_logs(release)
  release:output("old", "cp -R filled " .. shell.quote(release.folders.new .. "/data"))
  local old, count = assert(release:noted("logs")), 0
  for _, when in ipairs({ "logs", "logs, opened again" }) do -- the first time converts them
    local new = ask_logs(release, "new", "dump")
    count = release:same(old, new, when)
    release:same(new, old, when .. ", the other way round")
  end
  return count
end

local function read_cluster(release, case, old)
  local count = 0
  for whose, top in pairs({ ["the release's"] = release.tree, ["today's"] = release.root }) do
    count = release:same(old, run_cluster(release, "new", case, top), whose .. " " .. case[1])
  end
  assert(count >= case.writes, case[1] .. ": the release read too little")
  return count
end

function disks.read(release)
  local in_logs, in_clusters, clusters = read_logs(release), 0, 0
  for _, case in ipairs(CASES) do
    local old = release:noted(name_of(case))
    if old then
      in_clusters, clusters = in_clusters + read_cluster(release, case, old), clusters + 1
    end
  end
  return ("%d values in logs, %d in %d clusters of durable scripts"):format(in_logs, in_clusters,
    clusters)
end

return disks
