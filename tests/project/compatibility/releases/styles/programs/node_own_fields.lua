-- Keeps its own fields and functions in the library's modules, and tests for optional ones.
--: nodes 2
--: n0 show
--: process
local gossip = require "hearsay.gossip"
local node = require "hearsay"
local topology = require "hearsay.topology"

node.state = node.state or { count = 1 }
node.neighbors, node.neighbours = { "us" }, { "uk" }
node.ready, node.health = false, "fine"
function node.broadcast(text) return "to all: " .. text end
topology.neighbours = function() return "mine" end
gossip.version = 7

node.on("show", function()
  return { type = "show_ok", state = node.state, us = node.neighbors,
    uk = node.neighbours, sent = node.broadcast("hi"), ready = node.ready, health = node.health,
    version = gossip.version, mine = topology.neighbours(), peer = node.peer == nil,
    missing = { topology.mesh == nil, gossip.stop == nil, node.rcp == nil } }
end)
