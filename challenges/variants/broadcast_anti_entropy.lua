#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast by anti-entropy alone: random pairs of nodes compare what they have.
--
-- Idea: once a window each node sends a random other one a digest of its values, and the two
-- exchange the values that either lacks. There is no topology and no leader.
-- Cost: n to 3n messages a window, also when nothing is new; more for large sets. A value is
-- everywhere after about log2(n) + log2(log(n)) windows.
-- Weakness: latency is a matter of chance, and an idle cluster keeps talking.
--
-- How it works: lua/hearsay/gossip/anti_entropy.lua.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local spread = gossip.start {
  policy = "anti_entropy",
  window = 0.5, -- mean seconds from one comparison to the next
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
