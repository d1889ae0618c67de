#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Linearizable registers on Raft: the nodes implement the service lin-kv themselves.
--
-- Every node has all registers. Writes and compare-and-sets go through a log, which is the same at
-- every node, and each node applies them in that order. A read needs no entry in the log: its node
-- first catches up with all acknowledged changes, and then reads its own registers. Clients may ask
-- any node. lua/hearsay/raft explains how this works, and what it costs.
--
--     client -> n3 --- forward ------> n0, the leader
--                                      n0 --- append, every window ---> n1 n2 n3 n4
--     client <- n3 <-- commit -------- n0, once a majority has the entry
--
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- It serves while a majority of the nodes can reach each other.
-- With a disk, nodes may be killed and started again. Without one, a killed node forgets its
-- votes and its log, so it hears from all others before it votes again. Never roll a disk back.

local dict = require "hearsay.dict"
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local raft = require "hearsay.raft"

local policy = node.parameters({
  window = 0.03, -- seconds that the leader collects requests: a longer window is cheaper and slower
  gather = 0, -- the same at a follower: worth it where many clients ask one node
  election = 0.5, -- seconds without a leader until there is an election, at least
  deadline = 0.9, -- seconds until a request is given up, at least
  retry = 0.25, -- seconds until a request is forwarded again
  backlog = 8 << 20, -- max bytes of waiting requests; further ones get error 11
  snapshot = 1000, -- entries after which a snapshot replaces them; more if the state is large
  limit = 32000, -- bytes of entries, or of a snapshot, in one message
}, ...)
node.worth_trying({ election = { 0.1 }, snapshot = { 3, 20 }, limit = { 100 } })

local values = dict.new() -- by the JSON text of the key, because 1, 1.0 and "1" are different keys

local function get(key)
  local value = values:get(key)
  if value then
    return value
  end
  return nil, errors.new("key_does_not_exist", "there is no key " .. key)
end

local operations = {}

function operations.write(key, value)
  values:set(key, value)
  return { type = "write_ok" }
end

function operations.cas(key, from, to)
  local value, err = get(key)
  if not value then
    return nil, err
  elseif value ~= from then
    return nil, errors.new("precondition_failed", ("key %s has the value %s, not %s"):format(key,
      value, from))
  end
  values:set(key, to)
  return { type = "cas_ok" }
end

local group = raft.start {
  name = "lin-kv",
  apply = function(operation) return operations[operation[1]](table.unpack(operation, 2)) end,
  state = values,
  window = policy.window, election = policy.election,
  gather = policy.gather, snapshot = policy.snapshot, limit = policy.limit,
  deadline = policy.deadline, retry = policy.retry, backlog = policy.backlog,
}

local function text(value)
  return json.encode(value, true)
end

node.on("read", { key = "any" }, function(msg)
  local ok, err = group:read()
  local value
  if ok then
    value, err = get(text(msg.body.key))
  end
  if not value then
    return nil, err
  end
  return { type = "read_ok", value = json.raw(value) }
end)

node.on("write", { key = "any", value = "any" }, function(msg)
  nesting.check(msg.body.key) -- in a full memory, Raft itself refuses only large writes
  return group:change({ "write", text(msg.body.key), text(msg.body.value) })
end)

node.on("cas", { key = "any", from = "any", to = "any" }, function(msg)
  nesting.check(msg.body.key)
  return group:change({ "cas", text(msg.body.key), text(msg.body.from), text(msg.body.to) })
end)
