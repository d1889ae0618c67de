#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Transactions over lists, strict-serializable, by Raft: as if they ran one after the other, each
-- between its request and its reply.
--
-- Every node has all lists. A transaction that appends is one entry of a replicated log. Every node
-- runs it at that place in the log, on the same lists, and so with the same result. There is
-- nothing to lock and nothing to abort. A transaction that only reads needs no entry: its node
-- catches up with all acknowledged changes, and then reads its own lists. See lua/hearsay/raft.
--
--     the log:  1 append x 5    2 read x, append y 6      at every node, entry 2 reads [5]
--
-- Cost: a round trip from the leader to each other node, for all transactions of a window.
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- It serves while a majority of the nodes can reach each other.
-- With a disk, nodes may be killed and started again. Without one, a killed node hears from all
-- others before it votes again. Never roll a disk back.
-- variants/txn_root_pointer.lua does the same with the service lin-kv.

local dict = require "hearsay.dict"
local json = require "hearsay.json"
local node = require "hearsay"
local raft = require "hearsay.raft"
local txn = require "hearsay.txn"

local policy = node.parameters({
  window = 0.03, -- seconds that the leader collects requests: a longer window is cheaper and slower
  gather = 0, -- the same at a follower: worth it where many clients ask one node
  election = 0.5, -- seconds without a leader until there is an election, at least
  deadline = 4, -- seconds until a transaction is given up, at least
  retry = 0.25, -- seconds until a transaction is forwarded again
  backlog = 8 << 20, -- max bytes of waiting transactions; further ones get error 11
  snapshot = 1000, -- entries after which a snapshot replaces them; more if the state is large
}, ...)

local KINDS = { "r", "append" }

local lists = dict.new() -- by the JSON text of the key, because 1 and "1" are different keys

local function get(key)
  return lists:get(json.encode(key))
end

local function run(operations)
  local done, writes = txn.run(operations, get, KINDS)
  for _, write in ipairs(writes) do
    lists:set(json.encode(write[1]), write[2])
  end
  return { type = "txn_ok", txn = done }
end

local group = raft.start {
  name = "txn-list-append",
  apply = run,
  state = lists,
  window = policy.window, election = policy.election, deadline = policy.deadline,
  gather = policy.gather, retry = policy.retry,
  backlog = policy.backlog, snapshot = policy.snapshot,
}

local function appends(operations)
  for _, operation in ipairs(operations) do
    if operation[1] == "append" then
      return true
    end
  end
  return false
end

node.on("txn", { txn = "array" }, function(msg)
  local operations = msg.body.txn
  txn.check(operations, KINDS)
  if appends(operations) then
    return group:change(operations)
  end
  local ok, err = group:read()
  if not ok then
    return nil, err
  end
  return run(operations)
end)
