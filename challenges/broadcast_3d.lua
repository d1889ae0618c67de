#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 3d, efficient broadcast, for low latency: through a hub in rounds of 0.3 seconds.
--
-- A value waits for the next round, travels to the hub, and from there to everybody: at most the
-- window and two hops. Acknowledgements mostly travel with values, and partitions lose nothing.
--
-- Edit one line to try `direct`. It has the lowest possible latency, one hop, and costs n-1
-- messages a value. How they work: lua/hearsay/gossip/hub.lua and direct.lua.
--
-- Change the word "star" to try another graph: "tree4", "grid", "ring", "random:4", a file such as
-- "./links.txt", a function(ids), or "given" for the graph that Maelstrom sends. Only a star has a
-- hub. On any other graph each node sends batches to its neighbours (lua/hearsay/gossip/batch.lua),
-- and the window is divided by the hops across the graph.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local policies = {
  hub = { topology = "star", policy = "hub", window = 0.3 }, -- seconds: longer is cheaper, slower
  direct = { policy = "direct", window = 0, retry = 2 }, -- seconds until values are sent again
}

local policy = node.parameters(policies.hub, ...) -- or policies.direct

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
