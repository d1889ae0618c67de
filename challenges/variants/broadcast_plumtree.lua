#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast along trees that repair themselves: Plumtree (Leitao, Pereira, Rodrigues, Epidemic
-- Broadcast Trees, 2007).
--
-- Idea: a node's first value floods the graph, here a hypercube. Nodes *prune* links that bring a
-- value again, which leaves a tree. Once a window they announce their values on all links
-- (*ihave*). A node asks for announced values that it lacks (*graft*), which restores that link.
-- Cost: n-1 messages a value, the least there is without waiting, over a few hops, and the
-- announcements. No node has more than log2(n) neighbours, so this works for thousands of nodes.
-- Weakness: 25 nodes do not need it. Direct sending costs as much, and takes one hop.
--
-- How it works: lua/hearsay/gossip/plumtree.lua.

local gossip = require "hearsay.gossip"
local node = require "hearsay"
local topology = require "hearsay.topology"

local spread = gossip.start {
  policy = "plumtree",
  window = 1, -- mean seconds from one announcement on a link to the next
  timeout = 0.5, -- seconds that a value may take after its announcement
}

node.on_init(function()
  spread.neighbours = topology.hypercube(node.ids)[node.id]
end)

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
