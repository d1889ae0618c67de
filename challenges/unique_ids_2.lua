#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 2, unique ids: each node generates ids on its own. Nodes exchange no messages, so they
-- stay available during any partition.
--
--   flake     64-bit integer: milliseconds, node, sequence; sorted by time (default)
--   counter   text: node id, a random number for this start of the node, a counter
--   uuid7     RFC 9562: milliseconds and randomness; needs no node id
--
-- A flake can repeat if a node restarts on a clock that was set back to the time of an earlier
-- life. The other two survive any clock.
--
--   ./node challenges/unique_ids_2.lua counter

local ids = require "hearsay.ids"
local node = require "hearsay"

local kind = ... or "flake"
local next_id = ids[kind] or error("expected flake, counter or uuid7, not " .. kind)

node.on("generate", function()
  return { type = "generate_ok", id = next_id() }
end)
