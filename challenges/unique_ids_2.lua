#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 2, unique ids: each node generates ids on its own. Nodes exchange no messages, so they
-- stay available during any partition.
--
--   flake     64-bit integer: milliseconds, node, sequence; sorted by time (default)
--   counter   text: node id, a random number for this start of the node, a counter
--   uuid7     RFC 9562: milliseconds and randomness; needs no node id
--
-- Without a disk, a flake can repeat if a node restarts on a clock that was set back to a time
-- when it was already running. The other two kinds survive any clock.
--
--   ./node challenges/unique_ids_2.lua counter

local durable = require "hearsay.durable"
local ids = require "hearsay.ids"
local log = require "hearsay.log"
local node = require "hearsay"

local arguments = { ... }
local kind = (arguments[1] or ""):find("^%w+$") and table.remove(arguments, 1) or "flake"
local next_id = ids[kind] or error("expected flake, counter or uuid7, not " .. kind)

node.parameters({}, table.unpack(arguments)) -- refuses any other argument

-- All flakes so far are below a limit on the disk, and a restarted node continues above that limit.
-- The limit is raised by a second at a time, so only one reply a second waits for the disk.
if node.has_disk and kind == "flake" then
  local MILLISECOND = 1 << 22 -- adding this to a flake changes only its time
  local limits, lead

  node.on_init(function()
    limits = assert(log.open("ids.log"))
    local behind = (limits:committed("limit") or 0) - ids.flake()
    lead = math.max(0, behind // MILLISECOND + 1) * MILLISECOND
  end)

  function next_id()
    local id = ids.flake() + lead
    if id >= (limits:committed("limit") or 0) then
      limits:commit("limit", id + 1000 * MILLISECOND)
    end
    return id
  end
elseif kind == "flake" then
  durable.refuse_stored("ids.log")
end

node.on("generate", function()
  return { type = "generate_ok", id = next_id() }
end)
