#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 5a, a log for each key, on a single node.
--
-- The logs are in C (hearsay.log), and offsets count from 0. A poll returns at most `most` messages
-- of a key, and 512 KiB in all. With `durable` the logs are on disk, and each reply waits for
-- a sync, so a kill loses nothing that a client has seen. With `keep` the node drops old committed
-- messages, and polls begin at the first message that is left.

local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"

local parameters = node.parameters({
  most = 200, -- messages of a key in a poll
  durable = false, -- keeps the logs on disk; for ./node in the folder that --data gives
  keep = math.huge, -- committed messages of a key that are kept
}, ...)

local logs = log.new()

-- Returns a result once the logs are on disk.
local function synced(result, err)
  if parameters.durable then
    assert(logs:sync())
  end
  return result, err
end

node.on_init(function()
  logs = parameters.durable and assert(log.open("kafka.log")) or logs
end)

kafka.serve {
  send = function(key, message)
    return synced(logs:append(key, message))
  end,

  poll_all = function(offsets, keys)
    return (synced(kafka.read(logs, offsets, keys, parameters.most)))
  end,

  commit = function(key, offset)
    logs:commit(key, offset)
    kafka.retain(logs, key, parameters.keep)
    synced()
  end,

  committed = function(key)
    return synced(logs:committed(key))
  end,
}
