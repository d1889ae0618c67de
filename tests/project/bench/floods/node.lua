-- The flood as a node of ours. The other files of this folder do the same in other simulators: each
-- gets a file with a line of neighbours for each node, from 0, and the number of values. These
-- start 0.1 s apart, a hop takes 10 ms, and each prints how many messages were delivered.

local node = require "hearsay"
local seen = require "hearsay.seen"

local values, neighbours = seen.new(), {}

local function take(value, from)
  if values:add(value) then
    for _, id in ipairs(neighbours) do
      if id ~= from then
        node.send(id, { type = "gossip", message = value })
      end
    end
  end
end

node.on("topology", function(msg)
  neighbours = msg.body.topology[node.id]
  return { type = "topology_ok" }
end)

node.on("broadcast", function(msg)
  take(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("gossip", function(msg) take(msg.body.message, msg.src) end)
node.on("read", function() return { type = "read_ok", messages = values } end)
