#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 3d, efficient broadcast, for low latency: through a hub in rounds of 0.3 seconds.
--
-- The first node is the hub. Just before a round, each other node sends it its new values. The hub
-- then sends each node the values that it lacks:
--
--     n1 --[7]-->  hub  --[9]----> n1
--     n2 --[9]-->   n0  --[7]----> n2      and again 0.3 seconds later
--     n3                --[7,9]--> n3
--
-- Each message also confirms what has arrived, so a later round repairs what a partition has lost.
-- A value reaches everybody within the window and two hops. To read or edit the algorithm, see
-- variants/broadcast_plain_rounds.lua, which `hearsay new plain_rounds` copies.
--
-- Cost: up to 2(n-1) messages a round.
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- Without a disk, a killed node loses the values that only it had.
--
-- Edit one line to try `direct`. It has the lowest possible latency, one hop, and costs n-1
-- messages a value. How they work: lua/hearsay/gossip/hub.lua and direct.lua.
--
-- Change the word "star" to try another graph: "tree4", "grid", "ring", "random:4", a file such as
-- "./links.txt", a table of neighbours, a function(ids), or "given" for the graph that Maelstrom
-- sends. Only a star has a hub. On any other graph each node sends batches to its neighbours
-- (lua/hearsay/gossip/batch.lua), and the window is divided by the hops across the graph.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local policies = {
  hub = { topology = "star", policy = "hub", window = 0.3 }, -- seconds: longer is cheaper, slower
  direct = { policy = "direct", window = 0, retry = 2 }, -- seconds until values are sent again
}

local policy = node.parameters(policies.hub, ...) -- or policies.direct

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
