#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Unique ids: UUIDs of version 7 (RFC 9562).
--
-- Idea: 48 bits of milliseconds and 74 random bits. A node needs to know neither the others nor its
-- own id, and ids sort by time.
-- Cost: no messages. An id has 36 characters.
-- Weakness: only chance makes them unique. Two of n ids from one millisecond are equal with a
-- probability of about n^2 / 2^75. If the clock steps back, ids sort wrongly.

local ids = require "hearsay.ids"
local node = require "hearsay"

node.on("generate", function()
  return { type = "generate_ok", id = ids.uuid7() }
end)
