-- Wrong: it sends only to the node that a value came from.
local node = require "hearsay"
local values = require("hearsay.seen").new()

node.on("add", function(msg)
  print("from", msg.src)
  if values:add(msg.body.element) then
    local peer = node.peers[1]
    if peer == msg.src then
      node.send(peer, { type = "add", element = msg.body.element })
    end
  end
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = values } end)
