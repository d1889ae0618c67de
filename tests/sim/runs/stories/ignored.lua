-- It keeps the first count that it hears of a node.
local node = require "hearsay"
local counts = {}
node.on("add", function(msg)
  counts[node.id] = (counts[node.id] or 0) + msg.body.delta
  return { type = "add_ok" }
end)
node.on("count", function(msg) counts[msg.src] = counts[msg.src] or msg.body.n end)
node.on("read", function()
  return { type = "read_ok", value = (counts.n0 or 0) + (counts.n1 or 0) }
end)
node.every(0.3, function()
  for _, id in ipairs(node.peers) do
    node.send(id, { type = "count", n = counts[node.id] })
  end
end)
