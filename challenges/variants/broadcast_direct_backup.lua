#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast from the node that takes a value to all others at once, with anti-entropy as a backup.
--
-- Idea: one hop is the least latency there is, and n-1 messages a value are the least for one hop.
-- The first node repeats what is not confirmed. If it is cut off from some nodes, or killed, the
-- others help: every few seconds each node compares its values with those of a random other one.
-- Cost: n-1 messages a value, and n to 3n messages for each window of the backup, also when nothing
-- is new.
-- Weakness: values do not share messages, so twice the values need twice the messages.
--
-- How it works: lua/hearsay/gossip/direct.lua and anti_entropy.lua. Without the backup it is one
-- edited line of challenges/broadcast_3d.lua.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local spread = gossip.start {
  policy = "direct",
  retry = 2, -- seconds until unconfirmed values are sent again
}

gossip.start {
  policy = "anti_entropy",
  window = 3, -- mean seconds from one comparison with a random node to the next
  values = spread.values,
}

node.on("topology", function()
  return { type = "topology_ok" } -- this script has its own
end)

node.on("broadcast", { message = "any" }, function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = spread.values }
end)
