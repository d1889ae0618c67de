#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast by GossipSub v1.0, the protocol of libp2p.
--
-- Idea: values flood a mesh of a few neighbours. Once a heartbeat a node announces its recent
-- values to some other neighbours, which ask for those that they lack.
-- Cost: about as many copies of a value for each node as the mesh has neighbours.
-- Weakness: it needs more neighbours than its mesh has, such as --topology random:20. A value is
-- announced for three heartbeats, so a longer partition loses it.
--
-- How it works: lua/hearsay/gossip/gossipsub.lua. Its figures: hearsay help papers.

local gossip = require "hearsay.gossip"
local node = require "hearsay"
local topology = require "hearsay.topology"

local spread = gossip.start(node.parameters({
  policy = "gossipsub",
  degree = 6, -- neighbours in the mesh; it may have from two thirds of that to twice as many
  lazy = 6, -- other neighbours that get an announcement
  heartbeat = 1, -- seconds
  relay = true, -- false: a free rider, which passes on only its own values
}, ...)) --[[@as hearsay.gossip.gossipsub.Mesh]]

spread.neighbours = {} -- until the topology has come

node.on("topology", { topology = "object" }, function(msg)
  spread.neighbours = topology.neighbours(msg, node.id)
  return { type = "topology_ok" }
end)

node.on("broadcast", { message = "any" }, function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  node.measure("mesh size", #spread.mesh)
  return { type = "read_ok", messages = spread.values }
end)
