-- Too slow for 3d, because Maelstrom's grid needs up to 8 hops.
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new()
local neighbours = {}
local outbox = {}

local function learn(value, from)
  if not values:add(value) then return end
  for _, peer in ipairs(neighbours) do
    if peer ~= from then
      outbox[peer] = outbox[peer] or {}
      table.insert(outbox[peer], value)
    end
  end
end

local function deliver(peer, batch)
  repeat until node.rpc(peer, { type = "gossip", messages = batch }, 1)
end

node.on_init(function()
  node.every(0.06, function()
    for _, peer in ipairs(neighbours) do
      if outbox[peer] then node.spawn(deliver, peer, outbox[peer]) end
    end
    outbox = {}
  end)
end)

node.on("topology", function(msg)
  neighbours = msg.body.topology[node.id]
  return { type = "topology_ok" }
end)

node.on("broadcast", function(msg)
  learn(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("gossip", function(msg)
  for _, value in ipairs(msg.body.messages) do learn(value, msg.src) end
  return { type = "gossip_ok" }
end)

node.on("read", function() return { type = "read_ok", messages = values } end)
