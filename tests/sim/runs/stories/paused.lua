-- The script expects every peer to answer in time, which a paused peer does not.
local node = require "hearsay"
local seen = require "hearsay.seen"
local values = seen.new()

node.on("broadcast", function(msg)
  values:add(msg.body.message)
  for _, peer in ipairs(node.peers) do
    node.spawn(function()
      local reply = node.rpc(peer, { type = "gossip", message = msg.body.message })
      node.always(reply ~= nil, "peers answer")
    end)
  end
  return { type = "broadcast_ok" }
end)
node.on("gossip", function(msg)
  values:add(msg.body.message)
  return { type = "gossip_ok" }
end)
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
