#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Transactions, last writer wins: a node sends the writes of each transaction to each other node
-- in a request of its own, and repeats the request until it is answered. Of two writes to a key,
-- the later one wins.
--
-- Idea: the simplest replication that converges. The order of requests does not matter, because the
-- stamps of the writes decide. Lost requests are repeated. The writes of a transaction are merged
-- in one step, so nobody sees half of them.
--
-- Cost: 2 messages for each transaction that writes and each other node, and more in partitions.
-- That is 70 times as many as with the batches of txn_6b.lua, at 1,000 transactions a second.
--
-- Weakness: it is not causal. Requests overtake each other, at the latest when one is lost, so a
-- node may show an effect before its cause. In a partition each transaction has its own retry loop.
-- And a node without a disk never gets back what it has forgotten in a kill.

local durable = require "hearsay.durable"
local node = require "hearsay"
local registers = require "hearsay.registers"
local txn = require "hearsay.txn"

local policy = node.parameters({
  retry = 2, -- seconds without an answer after which a request is sent again
}, ...)

local values = durable.keep("values", registers.new())

local function replicate(unit)
  for _, peer in ipairs(unit[1] and node.peers or {}) do
    node.spawn(function()
      repeat
        local reply = node.rpc(peer, { type = "replicate", unit = unit }, policy.retry)
      until reply
    end)
  end
end

node.on_init(function()
  replicate(values:all()) -- the peers may lack what was on the disk
end)

node.on("replicate", { unit = "array" }, function(msg)
  values:merge(msg.body.unit)
  return { type = "replicate_ok" }
end)

node.on("txn", { txn = "array" }, function(msg)
  local done, writes = txn.run(msg.body.txn, function(key) return values:get(key) end, { "r", "w" })
  replicate(values:write(writes))
  return { type = "txn_ok", txn = done }
end)
