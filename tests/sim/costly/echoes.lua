-- Too many messages for 3d, because each value goes back to the node that it came from.
local node = require "hearsay"
local seen = require "hearsay.seen"

local CENTRE = "n12"
local values = seen.new()
local neighbours = {}

local function forward(peer, value)
  local reply
  repeat
    reply = node.rpc(peer, { type = "broadcast", message = value }, 1)
  until reply
end

node.on("topology", function()
  neighbours = node.id == CENTRE and node.peers or { CENTRE }
  return { type = "topology_ok" }
end)

node.on("broadcast", function(msg)
  local value = msg.body.message
  if values:add(value) then
    for _, peer in ipairs(neighbours) do
      node.spawn(forward, peer, value)
    end
  end
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
