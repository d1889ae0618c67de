#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 5a, on a single node: a log for each key. A message's place in it is its offset.
--
--     "k1":  0 a   1 b   2 c     a send gets offset 3; a poll from 1 returns b and c
--                  ^ committed: a consumer has noted that it got this far
--
-- Cost: no messages between nodes. With a disk, each change waits for the disk.
-- Survives pauses. With a disk it also survives kills, since clients see only what is synced.

local kafka = require "hearsay.kafka"
local node = require "hearsay"
local synced_log = require "hearsay.synced_log"

local parameters = node.parameters({
  most = 200, -- messages of a key in a poll
  keep = math.huge, -- committed messages of a key to keep; polls skip the older ones
}, ...)

local logs = synced_log.new { name = "kafka", keep = parameters.keep }

kafka.serve { -- checks the four requests, and replies with the results of these functions
  send = function(key, message) return logs:append(key, message) end,
  -- `offsets` says where to begin in each log, and `keys` lists those logs in order.
  poll_all = function(offsets, keys) return kafka.read(logs, offsets, keys, parameters.most) end,
  commit = function(key, offset) logs:commit(key, offset) end,
  committed = function(key) return logs:committed(key) end,
}
