#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast by rumor mongering (Demers et al., 1987).
--
-- Idea: once a second a node tells a new value to a random node. It stops when k nodes in a row
-- knew it already.
-- Cost: a node sends a value about k + 1 times, however many nodes there are.
-- Weakness: a few nodes never get it, so Maelstrom's verdict is invalid. Judge it with
-- compare --limits reached=99%.
--
-- How it works: lua/hearsay/gossip/rumor.lua. Its figures: hearsay help papers.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local spread = gossip.start(node.parameters({
  policy = "rumor",
  k = 3, -- useless pushes after which a node loses interest
  feedback = true, -- false: every push counts as useless
  counter = true, -- false: it loses interest with a chance of 1 in k
  period = 1, -- seconds between pushes
  grace = 0.5, -- seconds in which further copies count as useful, as in one cycle of the paper
}, ...))

node.on("topology", function()
  return { type = "topology_ok" } -- any node may be told
end)

node.on("broadcast", { message = "any" }, function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = spread.values }
end)
