-- A counter outside etcd, guarded by a lock of etcd with a lease of 2 s. An id that comes twice
-- shows two holders at once.
local server = require "sim.server"
local etcd = require "etcd_cluster"
local counter = 0
return etcd.with_cluster({
  workload = "unique-ids",
  operations = {
    generate = function(node)
      local lease = etcd.post(node, "lease/grant", { TTL = 2 }).ID
      etcd.post(node, "lock/lock", { name = "bA==", lease = lease })
      local id = counter + 1
      server.sleep(0.1)
      counter = id
      pcall(etcd.post, node, "lease/revoke", { ID = lease })
      return { id = id }
    end,
  },
})
