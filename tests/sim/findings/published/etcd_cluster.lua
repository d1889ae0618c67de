-- What the server files for etcd share.
local server = require "sim.server"

local etcd = {}

function etcd.post(node, path, body)
  local reply, status = node:http(2379, "POST", "/v3/" .. path, body)
  return status == 200 and reply or server.fail("crash", reply.error or reply)
end

--- Adds the fields of three nodes.
function etcd.with_cluster(fields)
  fields.nodes, fields.packages = { 3 }, { etcd = "etcd-server" }
  function fields.programs(_, nodes)
    return { [[etcd --name {id} --data-dir data
      --listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
      --listen-client-urls http://{ip}:2379 --advertise-client-urls http://{ip}:2379
      --initial-cluster ]] .. server.each(nodes, "{id}=http://{ip}:2380", ",") }
  end
  function fields.ready(node)
    return etcd.post(node, "kv/range", { key = server.base64("x") })
  end
  return fields
end

return etcd
