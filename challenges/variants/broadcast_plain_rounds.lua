#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenges 3d and 3e in plain form: rounds through a hub. For 3d, give window=0.1.
-- Idea: once a window the first node sends each other node a batch of all that it has not acked.
-- That node answers with its own batch, just before the next round. Each batch is also an ack.
-- Cost: 2(n-1) messages a window, even if nothing is new.
-- Weakness: it needs its hub, and a disk for restarts. `hearsay new 3e --solution` needs neither.

local durable = require "hearsay.durable"
local node = require "hearsay"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  window = 0.7, -- seconds from round to round; a batch that misses its round still meets 3e's 2 s
  lead = 0.45, -- seconds that a round trip to the hub may take, also on a busy machine
}, ...)

local values = durable.keep("values", seen.new()) -- in order, so a count says which a node has
local acked, received = {}, {} -- by node: how many of our values it has, and we of its values

local function send_batch(id)
  node.send(id, { type = "round", values = values:since(acked[id] or 0), count = #values,
    ack = received[id] or 0 })
end

node.on("round", { values = "array", count = "natural", ack = "natural" }, function(msg)
  values:merge(msg.body.values)
  received[msg.src], acked[msg.src] = msg.body.count, msg.body.ack
  if msg.src == node.ids[1] then -- from the hub
    node.sleep(math.max(parameters.window - parameters.lead, 0))
    send_batch(msg.src)
  end
end)

node.spawn(function() -- starts after init
  while node.id == node.ids[1] do -- the hub
    for _, id in ipairs(node.all_started() and node.peers or {}) do
      send_batch(id)
    end
    node.sleep(node.all_started() and parameters.window or 0.01)
  end
end)

node.on("broadcast", { message = "any" }, function(msg)
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("topology", function() return { type = "topology_ok" } end)
node.on("read", function() return { type = "read_ok", messages = values } end)
