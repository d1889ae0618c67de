#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 6a: transactions on a single node.
--
-- Each message has its own coroutine, and another one runs only while a handler waits. This handler
-- never waits, so transactions run one after the other: they are strict-serializable without locks.
--
-- txn.run checks all operations before anything is written, so a transaction is never half done.
-- The script works for both workloads, txn-rw-register and txn-list-append.
--
-- Cost: no messages between nodes. Survives pauses, and with a disk also kills.

local dict = require "hearsay.dict"
local durable = require "hearsay.durable"
local json = require "hearsay.json"
local node = require "hearsay"
local txn = require "hearsay.txn"

local state = durable.keep("state", dict.new()) -- by the JSON text of each key

node.on("txn", { txn = "array" }, function(msg)
  local done, writes = txn.run(msg.body.txn, function(key) return state:get(json.encode(key)) end)
  for _, write in ipairs(writes) do
    state:set(json.encode(write[1]), write[2])
  end
  return { type = "txn_ok", txn = done }
end)
