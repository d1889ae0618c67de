-- For two nodes. Wrong: it takes a retry that a newer request has overtaken for a copy.
local node = require "hearsay"
local sum, sent, newest = 0, 0, 0

node.on("more", function(msg)
  if msg.body.number > newest then
    sum, newest = sum + msg.body.delta, msg.body.number
  end
  return { type = "more_ok" }
end)
node.on("add", function(msg)
  sum, sent = sum + msg.body.delta, sent + 1
  local more = { type = "more", number = sent, delta = msg.body.delta }
  node.spawn(function() repeat until node.rpc(node.peers[1], more) end)
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = sum } end)
