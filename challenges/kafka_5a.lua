#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 5a, on a single node: a log for each key. A message's place in it is its offset.
--
--     "k1":  0 a   1 b   2 c     a send gets offset 3; a poll from 1 returns b and c
--                  ^ committed: a consumer has noted that it got this far
--
-- Cost: no messages between nodes. With `durable`, each change waits for the disk.
-- Survives pauses. With `durable` it also survives kills, since clients see only what is synced.

local durable = require "hearsay.durable"
local kafka = require "hearsay.kafka"
local node = require "hearsay"
local synced_log = require "hearsay.synced_log"

local parameters = node.parameters({
  most = 200, -- messages of a key in a poll
  durable = node.has_disk, -- keeps the logs on disk
  keep = math.huge, -- committed messages of a key to keep; polls skip the older ones
}, ...)

local file = parameters.durable and "kafka.log" or nil
if not file then
  durable.refuse_stored("kafka.log")
end
local logs = synced_log.new { file = file, keep = parameters.keep }

kafka.serve { -- checks the four requests, and replies with the results of these functions
  send = function(key, message) return logs:append(key, message) end,
  -- `offsets` says where to begin in each log, and `keys` lists those logs in order.
  poll_all = function(offsets, keys) return kafka.read(logs, offsets, keys, parameters.most) end,
  commit = function(key, offset) logs:commit(key, offset) end,
  committed = function(key) return logs:committed(key) end,
}
