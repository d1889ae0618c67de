#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Kafka in lin-kv with a key for each entry, and a pointer to the tail of each log.
--
-- Idea: a node appends an entry by creating the first free key, so a log has no holes. The pointer
-- only says where to start looking, and it may lag. Each entry has an id, so after a time-out a
-- node can read the entry and see whether it is its own.
-- Cost: three requests for a message: read the pointer, create the entry, move the pointer. A poll
-- reads each new entry once, and one more key to find the end of the log.
-- Weakness: messages do not share requests, and nodes that append to one log compete for each key.
-- A poll takes a round trip for each new entry, so a long one may time out.
-- A poll's reply has no limit in bytes, so it can be too large for NATS.

local ids = require "hearsay.ids"
local json = require "hearsay.json"
local kafka = require "hearsay.kafka"
local kv = require "hearsay.kv"
local log = require "hearsay.log"

local logs = log.new() -- what was read
local commit, committed = kafka.commits_in(kv.lin)

local function entry(key, offset)
  return ("entry %s/%d"):format(key, offset)
end

-- Creates an entry at an offset. Returns false if another entry has that offset.
local function create(key, offset, value)
  while true do
    local ok, err = kv.lin:create(entry(key, offset), value)
    if ok then
      return true
    end
    local there, why = kv.lin:read(entry(key, offset))
    if there then
      return there[1] == value[1]
    elseif why.name ~= "key_does_not_exist" or err.definite then
      error(why, 0)
    end
  end
end

kafka.serve {
  send = function(key, message)
    local pointer = kafka.need(kv.lin:read("tail of " .. key, 0))
    local offset, value = pointer, json.array({ ids.flake(), message })
    while not create(key, offset, value) do
      offset = offset + 1
    end
    kv.lin:cas("tail of " .. key, pointer, offset + 1, true) -- or somebody else did, or will
    return offset
  end,

  poll = function(key, from)
    local known, count, at = logs:read(key, from)
    local value = kv.lin:read(entry(key, at))
    while value do
      logs:insert(key, at, value[2])
      known, count, at = logs:read(key, from)
      value = kv.lin:read(entry(key, at))
    end
    return known, count
  end,

  commit = commit,
  committed = committed,
}
