#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 4, a counter that grows: each node counts its own adds, and the sum is the value.
--
-- Once a window each node sends all counts that it knows to one other node. Only one node changes a
-- count, and the count only grows. So the greater of two numbers is the later one, and lost, late
-- or duplicated messages do no harm. `hearsay new counter_plain` shows the merge and the sum.
--
--     {n0 = 5, n1 = 2}  merged with  {n0 = 3, n1 = 4}  is  {n0 = 5, n1 = 4}, which reads as 9
--
-- No request waits, even in a partition: there is no key-value store, and adds and reads are
-- answered at once. A read lags by a window or two on 3 nodes, and by up to ten on 25.
-- Maelstrom's final reads come after 10 s, so shorten `window` for more nodes: 0.5 suits 50.
--
-- Cost: about n messages a window.
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- Without a disk, a killed node loses the adds of its last window, which it had not sent yet.
-- The others still have its old count. So the library gives each life of a node a new name.

local durable = require "hearsay.durable"
local g_counter = require "hearsay.crdt.g_counter"
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"
local pn_counter = require "hearsay.crdt.pn_counter"

local parameters = node.parameters({
  window = 1, -- seconds from one message of a node to the next: longer is cheaper, reads are older
  negative = false, -- whether deltas may be below 0, as in pn_counter.lua; fixed once it is stored
}, ...)

local total = durable.keep("counter", (parameters.negative and pn_counter or g_counter).new())

gossip.start(total, { window = parameters.window })

node.on("add", { delta = "integer" }, function(msg)
  local ok, err = total:add(msg.body.delta)
  return ok and { type = "add_ok" }, err
end)

node.on("read", function()
  local value, err = total:value()
  return value and { type = "read_ok", value = value }, err
end)
