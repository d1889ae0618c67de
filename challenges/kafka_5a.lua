#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 5a, a log for each key, on a single node.
--
-- The logs are in C (hearsay.log), and offsets count from 0. A poll returns at most `most` messages
-- of a key, and 512 KiB in all. With `keep` the node drops old committed messages, and polls begin
-- at the first message that is left.
--
-- With `durable` the logs are on disk. Clients see only what is synced, so a kill loses nothing
-- that they have seen, and polls go on while the disk is full, except for messages that a failed
-- commit has dropped. A single node cannot notice that its disk is an old copy: it then gives out
-- the later offsets again.

local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"

local parameters = node.parameters({
  most = 200, -- messages of a key in a poll
  durable = false, -- keeps the logs on disk; for ./node in the folder that --data gives
  keep = math.huge, -- committed messages of a key that are kept
}, ...)

local logs = log.new()
-- By key, once it was changed: its last and its committed offset on the disk, or -1.
local synced_last, synced_commit = {}, {}

-- Waits for the disk, and then lets clients see an offset.
local function publish(offsets, key, offset)
  assert(logs:sync())
  offsets[key] = math.max(offsets[key], offset)
end

local synced_logs = {} -- as `logs`, for kafka.read

function synced_logs.read(_, key, from, max, _, max_bytes)
  return logs:read(key, from, max, synced_last[key] and synced_last[key] + 1, max_bytes)
end

node.on_init(function()
  logs = parameters.durable and assert(log.open("kafka.log")) or logs
end)

kafka.serve {
  send = function(key, message)
    synced_last[key] = synced_last[key] or logs:last(key) or -1
    local offset = assert(logs:append(key, message))
    publish(synced_last, key, offset)
    return offset
  end,

  poll_all = function(offsets, keys)
    local messages = kafka.read(synced_logs, offsets, keys, parameters.most)
    for _, key in ipairs(keys) do
      local is_committing = synced_commit[key] and logs:committed(key) ~= synced_commit[key]
      if is_committing and offsets[key] < logs:start(key) then
        publish(synced_commit, key, logs:committed(key) or -1) -- this poll skips what that dropped
      end
    end
    return messages
  end,

  commit = function(key, offset)
    synced_commit[key] = synced_commit[key] or logs:committed(key) or -1
    logs:commit(key, offset)
    kafka.retain(logs, key, parameters.keep) -- before the sync, which may need that room
    publish(synced_commit, key, offset)
  end,

  committed = function(key)
    local offset = synced_commit[key] or logs:committed(key)
    return offset ~= -1 and offset or nil
  end,
}
