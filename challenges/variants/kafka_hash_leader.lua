#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Kafka with a leader for each key: a hash names the node that keeps a log, and others forward.
--
-- Idea: the owner of a key takes its messages one after the other, in memory, so there is nothing
-- to agree on. Other nodes forward requests, one to each owner. The hash (FNV-1a) must be the same
-- in every process. With a randomly seeded hash, a key would have several owners.
-- Cost: two messages for each owner that is not the node that was asked.
-- Weakness: in a partition the keys of the other side are unavailable, and a killed node loses its
-- logs. A duplicated request is applied twice. One node serves all requests for a key.
-- A poll's reply has no limit in bytes, so it can be too large for NATS.

local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"

local logs = log.new()

-- Fowler, Noll and Vo's hash 1a, 32 bits: draft-eastlake-fnv, section 2.
local function owner(key)
  local hash = 0x811c9dc5
  for i = 1, #key do
    hash = ((hash ~ key:byte(i)) * 0x01000193) & 0xffffffff
  end
  return node.ids[hash % #node.ids + 1]
end

local function ask(id, body)
  return kafka.need(node.rpc(id, body, 2))
end

-- Splits a table by the owners of its keys, and calls fn(owner, part) for each, in order.
local function each_owner(fields, fn)
  for _, id in ipairs(node.ids) do
    local part
    for key, value in pairs(fields) do
      if owner(key) == id then
        part = part or {}
        part[key] = value
      end
    end
    if part then
      fn(id, part)
    end
  end
end

kafka.serve {
  send = function(key, message)
    if owner(key) == node.id then
      return logs:append(key, message)
    end
    return ask(owner(key), { type = "send", key = key, msg = message }).offset
  end,

  poll_all = function(offsets)
    local msgs = {}
    each_owner(offsets, function(id, part)
      local there = id ~= node.id and ask(id, { type = "poll", offsets = part }).msgs
      for key, from in pairs(part) do
        msgs[key] = there and there[key] or (logs:read(key, from))
      end
    end)
    return msgs
  end,

  commit_all = function(offsets)
    each_owner(offsets, function(id, part)
      for key, offset in pairs(id == node.id and part or {}) do
        logs:commit(key, offset)
      end
      return id == node.id or ask(id, { type = "commit_offsets", offsets = part })
    end)
  end,

  committed = function(key)
    if owner(key) == node.id then
      return logs:committed(key)
    end
    return ask(owner(key), { type = "list_committed_offsets", keys = { key } }).offsets[key]
  end,
}
