#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- A counter that goes up and down: challenge 4 with positive and negative deltas.
--
-- Each node has two counts, one of what it added and one of what it took away. Both only grow, so
-- everything that g_counter_4.lua says about its counts also holds here.
--
--     added {n0 = 5, n1 = 4}, taken away {n0 = 1, n1 = 2}  reads as  9 - 3 = 6
--
-- It has the same cost, and survives the same faults. On more than 25 nodes, shorten `window`, or
-- Maelstrom's final reads come before the last adds have spread: 0.5 suits 50 nodes.

local durable = require "hearsay.durable"
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"
local pn_counter = require "hearsay.crdt.pn_counter"

local parameters = node.parameters({
  window = 1, -- seconds from one message of a node to the next: longer is cheaper, reads are older
}, ...)

local total = durable.keep("counter", pn_counter.new())

gossip.start(total, { window = parameters.window })

node.on("add", { delta = "integer" }, function(msg)
  local ok, err = total:add(msg.body.delta)
  return ok and { type = "add_ok" }, err
end)

node.on("read", function()
  local value, err = total:value()
  return value and { type = "read_ok", value = value }, err
end)
