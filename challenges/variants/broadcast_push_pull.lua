#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast by push-pull: random pairs of nodes exchange new values.
--
-- Idea: once a window each node picks a random peer and sends it all values that it has not
-- confirmed. The reply brings the peer's new values. At first each push doubles the number of nodes
-- that have a value; at the end each pull squares the fraction that lacks it. So few rounds are
-- enough (Karp and others, Randomized Rumor Spreading, 2000).
-- Cost: 2n messages a window, however many values there are, also when nothing is new. A pair does
-- not know what others told it, so each value travels between all pairs that meet.
-- Weakness: latency is a matter of chance, and an idle cluster keeps talking.
--
-- How it works: lua/hearsay/gossip/push_pull.lua.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local policy = node.parameters({
  topology = "total", -- a node's possible peers: try "ring", "grid" or "given"
  policy = "push_pull",
  window = 0.5, -- seconds from one push of a node to its next: longer is cheaper and slower
}, ...)

local spread = gossip.start(policy)

node.on("topology", function()
  return { type = "topology_ok" } -- for "given", `spread` has taken the neighbours already
end)

node.on("broadcast", { message = "any" }, function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = spread.values }
end)
