#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Unique ids: 64 bits of time, node and sequence, like Twitter's Snowflake.
--
--     63  62                       22 21                  10 9        0
--    | 0 | milliseconds since 2024   | node, start of node  | sequence |
--
-- Idea: the node's place in the list of nodes keeps the ids of different nodes apart. An id is a
-- number that sorts by time.
-- Cost: no messages. An id has eight bytes.
-- Weakness: it depends on the clock. When the clock steps back, ids continue from the last one. But
-- a node that restarts meanwhile has forgotten that id, and only some random bits for each start
-- keep old and new ids apart. More than 1024 ids a millisecond borrow from the next millisecond.

local ids = require "hearsay.ids"
local node = require "hearsay"

node.on("generate", function()
  return { type = "generate_ok", id = ids.flake() }
end)
