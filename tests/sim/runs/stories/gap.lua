-- For two nodes. Wrong: `known` jumps over a lost value, so no fetch ever asks for it.
local node = require "hearsay"
local all, own = require("hearsay.seen").new(), require("hearsay.seen").new()
local known = {}

node.on("add", function(msg)
  all:add(msg.body.element)
  own:add(msg.body.element)
  node.send(node.peers[1], { type = "news", values = { msg.body.element }, upto = own:version() })
  return { type = "add_ok" }
end)
node.on("news", function(msg)
  all:merge(msg.body.values)
  known[msg.src] = msg.body.upto
end)
node.on("fetch", function(msg)
  node.send(msg.src, { type = "news", values = own:since(msg.body.from), upto = own:version() })
end)
node.every(2, function()
  node.send(node.peers[1], { type = "fetch", from = known[node.peers[1]] or 0 })
end)
node.on("read", function() return { type = "read_ok", value = all } end)
