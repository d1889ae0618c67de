-- A broadcast whose graph falls apart, because its function divides with / where it needs //.
local gossip = require "hearsay.gossip"
local node = require "hearsay"

local spread = gossip.start({ policy = "hub", window = 1.5, topology = function(ids)
  local graph = {}
  for i, id in ipairs(ids) do graph[id] = { ids[i / 2] } end
  return graph
end })

node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = spread.values } end)
node.on("broadcast", function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)
