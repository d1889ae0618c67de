#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 6b: transactions on two nodes that always answer, even while they cannot reach each
-- other. Each node answers at once from its own state, and sends its writes to the other node
-- later.
--
--     client          n0                              n1
--       | txn [r 1, w 1 x, w 2 y]                      |
--       |------------>| reads, writes                  |
--       |<------------| txn_ok                         |
--       |             |== every window: new writes ===>| merges them: of two writes to a key,
--       |             |<= its own, and what it has got | the later one wins
--
-- The writes of a transaction travel and are merged as one unit. No handler waits in between, so
-- transactions read one state of their node and see all writes of another transaction or none. That
-- is more than read uncommitted, which the challenge asks for.
--
-- Cost: 2 messages a window for up to 64 KiB of writes, and none when there are no writes.
--
-- Survives loss, duplicates, reordering, pauses and partitions. With a disk it also survives kills.
-- Without one, a killed node loses the writes that it had not sent yet. The other node sends it all
-- that it knows; until then, its clients may read old values.

local durable = require "hearsay.durable"
local node = require "hearsay"
local outbox = require "hearsay.outbox"
local registers = require "hearsay.registers"
local txn = require "hearsay.txn"

local parameters = node.parameters({
  window = 0.1, -- seconds from message to message: longer is cheaper, and values arrive later
}, ...)

local values = durable.keep("values", registers.new()) -- the write with the greater stamp wins

local box = outbox.start {
  name = "replicate",
  window = parameters.window,
  receive = function(_, units)
    for _, unit in ipairs(units) do
      values:merge(unit)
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
