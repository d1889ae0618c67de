-- Sends whole sets over a star. With `skip` its hub leaves a node out, and with a long `period` its
-- values are late.
local node = require "hearsay"
local values = require("hearsay.seen").new()

local p = node.parameters({ period = 0.5, skip = "none" }, ...)

node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
node.on("set", function(msg) values:merge(msg.body.values) end)
node.on("broadcast", function(msg)
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.every(p.period, function()
  for _, id in ipairs(node.peers) do
    if id ~= p.skip and (id == node.ids[1] or node.id == node.ids[1]) then
      node.send(id, { type = "set", values = values })
    end
  end
end)
