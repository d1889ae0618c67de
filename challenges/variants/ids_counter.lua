#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Unique ids: the node's id and a counter.
--
-- Idea: no other node has this node's id, so a counter is enough.
-- Cost: no messages. These are the shortest ids.
-- Weakness: a restarted node has forgotten its counter and would repeat ids. So each id also has a
-- random number that changes with every start; the argument `plain` leaves it out, and then
-- `--nemesis kill` breaks the script. The ids do not tell when they were made.

local ids = require "hearsay.ids"
local node = require "hearsay"

local is_plain = ... == "plain"
local count = 0

node.on("generate", function()
  count = count + 1
  return { type = "generate_ok", id = is_plain and node.id .. "-" .. count or ids.counter() }
end)
