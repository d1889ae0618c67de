#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Transactions, gossiped snapshots: every window, each node sends all others its whole state. They
-- merge it: of two writes to a key, the later one wins.
--
-- Idea: the simplest correct algorithm. There are no confirmations and no retries, because the next
-- snapshot has everything that was lost. It also restores a node that was killed. A snapshot has
-- each write together with all earlier ones, so merging it in one step is causal.
--
-- Cost: n(n-1) messages a window, forever: 0.004 per operation on two nodes at 1,000 a second.
--
-- Weakness: each message has the whole state, so messages grow without bound. At 1,000 operations a
-- second they pass 64 KB within a minute, although most have only some hundred bytes of news.

local durable = require "hearsay.durable"
local node = require "hearsay"
local registers = require "hearsay.registers"
local txn = require "hearsay.txn"

local policy = node.parameters({
  window = 0.5, -- seconds from snapshot to snapshot
}, ...)

local values = durable.keep("values", registers.new())

node.on("snapshot", { unit = "array" }, function(msg)
  values:merge(msg.body.unit)
end)

node.on_init(function()
  node.every(policy.window, function()
    if not node.all_started() then
      return
    end
    for _, peer in ipairs(node.peers) do
      node.send(peer, { type = "snapshot", unit = values:all() })
    end
  end)
end)

node.on("txn", { txn = "array" }, function(msg)
  local done, writes = txn.run(msg.body.txn, function(key) return values:get(key) end, { "r", "w" })
  values:write(writes)
  return { type = "txn_ok", txn = done }
end)
