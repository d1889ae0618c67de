#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- A set to which clients add elements at any node. In the end all nodes have all elements.
--
-- Elements are never removed, so two nodes merge their sets by taking the union, in any order
-- (lua/hearsay/crdt). Once a window each node sends its new elements to one other node: n messages
-- a window, and none when all sets are equal. Adds are answered at once, even in a partition.
-- Maelstrom's final reads come after 10 s, so shorten `window` on over 25 nodes: 0.5 suits 50.
--
--     {a, b}  merged with  {b, c}  is  {a, b, c}
--
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- Without a disk, a killed node loses the elements that it had not sent yet. It gets the others
-- back.

local durable = require "hearsay.durable"
local g_set = require "hearsay.crdt.g_set"
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"

local parameters = node.parameters({
  window = 1, -- seconds from one message of a node to the next: longer is cheaper, reads are older
}, ...)

local set = durable.keep("set", g_set.new())

gossip.start(set, { window = parameters.window })

node.on("add", { element = "any" }, function(msg)
  set:add(msg.body.element)
  return { type = "add_ok" }
end)

node.on("read", function()
  return { type = "read_ok", value = set.elements } -- a seen-set is encoded as a list, quickly
end)
