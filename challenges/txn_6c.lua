#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 6c: causal transactions on any number of nodes that always answer.
--
-- The challenge asks for read committed. This script gives causal consistency: a client that sees a
-- write also sees everything that its writer had seen. Nodes that answer at once, even while they
-- cannot reach each other, can hardly promise more (Bailis and others, "Highly Available
-- Transactions: Virtues and Limitations", VLDB 2014).
--
-- As in 6b, the writes of a transaction travel as one unit, and of two writes to a key the later
-- one wins. New here: a node also passes on the writes that it receives, if they are news to it.
--
--     n0 ---- x --------------> n2      n1 wrote y after it had seen x, so it sends x before y.
--      \                      /         n2 gets both from n1, even if n0 cannot reach n2 or was
--       `- x -> n1 -- x, y --'          killed.
--
-- Each node sends all writes in the order in which it applied them, so receivers need no version
-- vectors and never wait for a missing write.
--
-- Cost: about n(n-1) messages a window, and none when there are no writes. With three or more
-- nodes, each write travels between every pair of them.
--
-- Survives loss, duplicates, reordering, pauses and partitions. With a disk it also survives kills.
-- Without one, a killed node loses the writes that it had sent to nobody. The others send it all
-- that they know; until then, its clients may read old values.

local durable = require "hearsay.durable"
local node = require "hearsay"
local outbox = require "hearsay.outbox"
local registers = require "hearsay.registers"
local txn = require "hearsay.txn"

local parameters = node.parameters({
  window = 0.1, -- seconds from message to message: longer is cheaper, and values arrive later
}, ...)

local values = durable.keep("values", registers.new()) -- the write with the greater stamp wins
local box

box = outbox.start {
  name = "replicate",
  window = parameters.window,
  receive = function(_, units)
    for _, unit in ipairs(units) do
      local news = values:merge(unit)
      if news[1] and #node.peers > 1 then
        box:add(news)
      end
    end
  end,
  snapshot = function() return { values:all() } end, -- for a peer that has restarted: one unit
}

node.on("txn", { txn = "array" }, function(msg)
  -- Runs its reads ("r") and collects its writes ("w"). It refuses any other operation.
  local done, writes = txn.run(msg.body.txn, function(key) return values:get(key) end, { "r", "w" })
  if writes[1] then
    -- Moves the Lamport clock up to the wall clock, so the later write also wins in a partition.
    values.clock:receive(math.max(math.floor(node.wall_time() * 1e5), 0)) -- 100,000 ticks a second
    box:add(values:write(writes))
  end
  return { type = "txn_ok", txn = done }
end)
