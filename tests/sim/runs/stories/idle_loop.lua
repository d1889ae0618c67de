-- It sends each value once, from a task that its loop starts. Idle rounds run the same lines.
local node = require "hearsay"
local values, is_new = require("hearsay.seen").new(), false
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("news", function(msg) values:merge(msg.body.values) end)
node.on("broadcast", function(msg)
  is_new = values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)
node.spawn(function()
  while true do
    node.sleep(0.5)
    for _, peer in ipairs(node.peers) do
      if is_new then node.spawn(node.send, peer, { type = "news", values = values }) end
    end
    is_new = false
  end
end)
