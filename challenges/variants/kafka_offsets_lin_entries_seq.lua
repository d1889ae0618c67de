#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Kafka with offsets in lin-kv and entries in seq-kv, a key each.
--
-- Idea: the next offset of a log is a counter in lin-kv. A send takes an offset with a cas, and
-- writes the message to seq-kv under its log and offset. A poll reads the counter and then the
-- entries, which the node caches.
-- Cost: a read, a cas and a write for each message. A poll reads once for each log and once for
-- each entry. A stale read from seq-kv adds a write and another read.
-- Weakness: allocation and write are two steps. A node that dies between them, or whose write is
-- lost, leaves a hole; a poll must not skip it, since the write may be late, so the log ends there.
-- A poll's reply has no limit in bytes, so it can be too large for NATS.

local kafka = require "hearsay.kafka"
local kv = require "hearsay.kv"
local log = require "hearsay.log"

local logs = log.new() -- what was read
local commit, committed = kafka.commits_in(kv.lin)

local function entry(key, offset)
  return ("entry %s/%d"):format(key, offset)
end

-- Whether an entry is known, or can be read.
local function has(key, offset)
  local _, count = logs:read(key, offset, 1, offset + 1)
  if count == 1 then
    return true
  end
  local message = kv.seq:read(entry(key, offset))
  if message == nil then
    message = kv.seq:read_newest(entry(key, offset))
  end
  if message ~= nil then
    logs:insert(key, offset, message)
  end
  return message ~= nil
end

kafka.serve {
  send = function(key, message)
    local stop = kafka.need(kv.lin:update("end of " .. key, function(stop)
      return stop + 1
    end, 0))
    kafka.need(kv.seq:write(entry(key, stop - 1), message))
    return stop - 1
  end,

  poll = function(key, from)
    local stop = kafka.need(kv.lin:read("end of " .. key, 0))
    local at = from
    while at < stop and has(key, at) do
      at = at + 1
    end
    return (logs:read(key, from, nil, at))
  end,

  commit = commit,
  committed = committed,
}
