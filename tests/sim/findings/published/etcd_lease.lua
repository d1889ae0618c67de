-- Clients renew one lease of 5 s, and write now and then.
local server = require "sim.server"
local etcd = require "etcd_cluster"

local X = server.base64("x")

return etcd.with_cluster({
  workload = "lease_workload.lua",
  setup = function(nodes) etcd.post(nodes[1], "lease/grant", { TTL = 5, ID = 7 }) end,
  operations = {
    put = function(node) etcd.post(node, "kv/put", { key = X, value = X }) end,
    renew = function(node)
      local result = etcd.post(node, "lease/keepalive", { ID = 7 }).result
        or server.fail("crash", "no result")
      return { ttl = tonumber(result.TTL or 0) }
    end,
  },
})
