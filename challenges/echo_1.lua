#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 1, echo: a node replies with the value that it received.
--
-- Cost: no messages between nodes. Survives every fault, since it keeps no state.

local node = require "hearsay"

node.on("echo", function(msg)
  return { type = "echo_ok", echo = msg.body.echo }
end)
