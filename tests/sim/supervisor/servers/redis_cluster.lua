-- Redis Cluster: three primaries with a replica each, as a set that only grows.
local server = require "sim.server"

local SLOTS, PRIMARIES = 16384, 3

local function redis(node, nodes, ...)
  local reply, why = node:resp(6379, ...)
  local moved = why and why:match("^MOVED %d+ ([%d.]+)")
  if moved then
    return nodes[moved]:resp(6379, ...) or server.fail("temporarily_unavailable", why)
  end
  return reply == nil and server.fail("temporarily_unavailable", why) or reply
end

local function await(nodes, is_done)
  for _, node in ipairs(nodes) do
    while not is_done(node) do
      server.sleep(0.1)
    end
  end
end

local function count(node, word)
  return select(2, node:resp(6379, "CLUSTER", "NODES"):gsub(word, ""))
end

local function setup(nodes)
  for i, node in ipairs(nodes) do
    redis(node, nodes, "CLUSTER", "SET-CONFIG-EPOCH", i)
    if i <= PRIMARIES then
      redis(node, nodes, "CLUSTER", "ADDSLOTSRANGE", (i - 1) * SLOTS // PRIMARIES,
        i * SLOTS // PRIMARIES - 1)
    end
  end
  for i = 2, #nodes do
    redis(nodes[i], nodes, "CLUSTER", "MEET", nodes[1].ip, 6379)
  end
  await(nodes, function(node) return count(node, "master") == #nodes end)
  for i = PRIMARIES + 1, #nodes do
    local primary = redis(nodes[i - PRIMARIES], nodes, "CLUSTER", "MYID")
    redis(nodes[i], nodes, "CLUSTER", "REPLICATE", primary)
  end
  await(nodes, function(node)
    return count(node, "slave") == #nodes - PRIMARIES
      and redis(node, nodes, "CLUSTER", "INFO"):find("cluster_state:ok")
      and (node.index <= PRIMARIES or redis(node, nodes, "ROLE")[4] == "connected")
  end)
end

return {
  workload = "g-set",
  nodes = { 6 },
  packages = { ["redis-server"] = "redis-server" },
  programs = { [[redis-server --protected-mode no --save '' --appendonly yes --appendfsync always
    --repl-diskless-sync-delay 0 --cluster-enabled yes --cluster-node-timeout 1000]] },
  ready = function(node, nodes) return redis(node, nodes, "PING") end,
  setup = setup,
  operations = {
    add = function(node, request, nodes) redis(node, nodes, "SADD", "set", request.element) end,
    read = function(node, _, nodes)
      local members = redis(node, nodes, "SMEMBERS", "set")
      for i, text in ipairs(members) do
        members[i] = tonumber(text)
      end
      return { value = members }
    end,
  },
}
