#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 3e, efficient broadcast, for few messages: the hub rounds of 3d with a longer window.
--
-- A round costs 48 messages among 25 nodes however many values it carries, so a window five times
-- as long needs a fifth of the messages.
--
-- Change the word "star" to try another graph: "tree4", "grid", "ring", "random:4", a file such as
-- "./links.txt", a function(ids), or "given" for the graph that Maelstrom sends. Only a star has a
-- hub. On any other graph each node sends batches to its neighbours (lua/hearsay/gossip/batch.lua),
-- and the window is divided by the hops across the graph.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local policy = node.parameters({
  topology = "star", -- the graph: see above
  policy = "hub", -- how it works: lua/hearsay/gossip/hub.lua
  window = 1.5, -- seconds from round to round: longer is cheaper and slower
}, ...)

local spread = gossip.start(policy)

node.on("topology", function(msg)
  spread:take_topology(msg) -- for "given", and for files
  return { type = "topology_ok" }
end)

node.on("broadcast", { message = "any" }, function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = spread.values }
end)
