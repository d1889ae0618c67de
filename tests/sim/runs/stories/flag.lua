-- For two nodes. Wrong: after a time-out, `sending` stays set, so the node never sends again.
local node = require "hearsay"
local values = require("hearsay.seen").new()
local confirmed, sending = 0, false

node.every(0.25, function()
  if sending or confirmed == values:version() then
    return
  end
  sending = true
  local version = values:version()
  if not node.rpc(node.peers[1], { type = "share", values = values }) then
    return
  end
  confirmed, sending = version, false
end)

node.on("share", function(msg)
  values:merge(msg.body.values)
  return { type = "share_ok" }
end)
node.on("add", function(msg)
  values:add(msg.body.element)
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = values } end)
