#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 3a, broadcast on a single node: remember each value, and list them all on a read.
--
-- Cost: no messages between nodes. Survives pauses, and with a disk also kills.

local durable = require "hearsay.durable"
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = durable.keep("values", seen.new()) -- on disk, if the node has one

node.on("topology", function()
  return { type = "topology_ok" }
end)

node.on("broadcast", { message = "any" }, function(msg)
  values:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
