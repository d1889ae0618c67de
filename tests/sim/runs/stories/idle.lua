-- It sends each change once. Its timer goes on, but has nothing to do.
local node = require "hearsay"
local seen = require "hearsay.seen"
local values = seen.new()
local dirty = false
node.on("broadcast", function(msg)
  values:add(msg.body.message)
  dirty = true
  return { type = "broadcast_ok" }
end)
node.on("gossip", function(msg) values:merge(msg.body.messages) end)
node.every(0.3, function()
  for _, p in ipairs(node.peers) do
    if dirty then node.send(p, { type = "gossip", messages = values }) end
  end
  dirty = false
end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("topology", function() return { type = "topology_ok" } end)
