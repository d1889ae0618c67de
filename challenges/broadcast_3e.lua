#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 3e, efficient broadcast, for few messages: the hub rounds of 3d with a longer window.
--
-- The first node is the hub. Just before a round, each other node sends it its new values. The hub
-- then sends each node the values that it lacks:
--
--     n1 --[7]-->  hub  --[9]----> n1
--     n2 --[9]-->   n0  --[7]----> n2      and again 1.5 seconds later
--     n3                --[7,9]--> n3
--
-- Each message also confirms what has arrived, so a later round repairs what a partition has lost.
-- A round costs 48 messages among 25 nodes however many values it carries, so a window five times
-- as long needs a fifth of the messages. `hearsay new plain_rounds` has it in one file.
--
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- Without a disk, a killed node loses the values that only it had.
--
-- Change the word "star" to try another graph: "tree4", "grid", "ring", "random:4", a file such as
-- "./links.txt", a table of neighbours, a function(ids), or "given" for the graph that Maelstrom
-- sends. Only a star has a hub. On any other graph each node sends batches to its neighbours
-- (lua/hearsay/gossip/batch.lua), and the window is divided by the hops across the graph.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local policy = node.parameters({
  topology = "star", -- the graph: see above
  policy = "hub", -- lua/hearsay/gossip/hub.lua; or your own: hearsay new policy hub
  window = 1.5, -- seconds from round to round: longer is cheaper and slower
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
