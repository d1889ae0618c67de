#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast by batches: every node sends each neighbour what is new once a window.
--
-- Idea: values wait for the end of the window and share one message. Unconfirmed values go into the
-- next one again. So the number of values does not matter, only the number of windows and links.
-- Cost: at most two messages a link and window. On a star a value waits up to a window at the leaf,
-- another one at the hub, and takes two hops. On a grid of 25 nodes it waits at up to 8 nodes.
-- Weakness: the timers of two nodes are not in step, so a value waits half a window at each node.
-- In challenges/broadcast_3d.lua the leaves are in step with the hub: half the latency for the same
-- messages. And if the hub of a star is cut off, so is everybody.
--
-- How it works: lua/hearsay/gossip/batch.lua.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local parameters = node.parameters({
  graph = "star", -- who is whose neighbour: star, grid, tree4, ./links.txt, given, ..
  window = 0.2, -- mean seconds from one message on a link to the next: longer is cheaper and slower
  jitter = 0.1, -- random part of each window, either way, so that nodes do not send all at once
  retry = 1, -- seconds until unconfirmed values are sent again if nothing else is
}, ...)

local spread = gossip.start {
  policy = "batch",
  topology = parameters.graph,
  window = parameters.window,
  jitter = parameters.jitter,
  retry = parameters.retry,
}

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
