-- Floods over a graph that it does not declare: each node sends to the seventh one after it.
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new()

local function pass_on(msg)
  if values:add(msg.body.message) then
    local seventh = (tonumber(node.id:sub(2)) + 7) % #node.ids
    node.send("n" .. seventh, { type = "gossip", message = msg.body.message })
  end
end

node.on("gossip", pass_on)
node.on("broadcast", function(msg)
  pass_on(msg)
  return { type = "broadcast_ok" }
end)
node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
