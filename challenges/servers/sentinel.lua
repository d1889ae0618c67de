-- Redis with replicas and Sentinel, as a set that only grows. Each node runs both programs. The
-- primary answers before its replicas have a write, so a failover can lose that write.
local server = require "sim.server"

local function redis(node, port, ...)
  local reply, why = node:resp(port, ...)
  return reply == nil and server.fail("temporarily_unavailable", why) or reply
end

-- As client libraries do: ask a sentinel for the primary, and send the command there.
local function on_primary(node, nodes, ...)
  local address = redis(node, 26379, "SENTINEL", "get-master-addr-by-name", "main")
  return redis(nodes[address[1]], 6379, ...)
end

return {
  workload = "g-set",
  nodes = { 3, 5 },
  packages = { ["redis-server"] = "redis-server", ["redis-sentinel"] = "redis-sentinel" },
  files = function(node, nodes)
    local primary, quorum = nodes[1].ip, #nodes // 2 + 1
    return {
      ["redis.conf"] = "protected-mode no\nsave ''\nappendonly yes\nappendfsync always\n"
        .. "repl-diskless-sync-delay 0\n"
        .. (node.index > 1 and ("replicaof %s 6379\n"):format(primary) or ""),
      ["sentinel.conf"] = ("sentinel monitor main %s 6379 %d\n"):format(primary, quorum)
        .. "sentinel down-after-milliseconds main 1000\nsentinel failover-timeout main 3000\n"
        .. server.each({ table.unpack(nodes, 2) }, "sentinel known-replica main {ip} 6379\n"),
    }
  end,
  programs = { "redis-server redis.conf", "redis-sentinel sentinel.conf" },
  ready = function(node, nodes)
    return (node.index == 1 or redis(node, 6379, "ROLE")[4] == "connected")
      and #redis(node, 26379, "SENTINEL", "sentinels", "main") == #nodes - 1
  end,
  operations = {
    add = function(node, request, nodes)
      on_primary(node, nodes, "SADD", "set", request.element)
    end,
    read = function(node, _, nodes)
      local members = on_primary(node, nodes, "SMEMBERS", "set")
      for i, text in ipairs(members) do
        members[i] = tonumber(text)
      end
      return { value = members }
    end,
  },
}
