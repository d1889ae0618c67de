#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 5c: replicated logs without a leader, a store, or waiting.
--
-- Offsets may have gaps. So node i of n counts messages with a Lamport clock and gives out the
-- offsets clock * n + i, which no other node can give out. Once a window each node sends the others
-- its new messages and its clock. Below the lowest clock that any node has reported, nothing new
-- can appear. Polls stop there, at the watermark, so every consumer sees the same log, in order.
--
--     n0   3 . . 6 . .  .  12 .     clock 4: its next offset is 5 * 3 + 0 = 15
--     n1   . 4 . . 7 .  .  .  13    clock 4
--     n2   . . 5 . . .  11 .  .     clock 3: its next offset may be 4 * 3 + 2 = 14
--     polls show 3 4 5 6 7 11       and stop at the watermark, (3 + 1) * 3 = 12
--
-- Cost: n(n-1) messages a window, and none when nothing is new.
-- Survives partitions, pauses, and lost, repeated or reordered messages.
--
-- All nodes accept messages and answer at once, even when they cannot reach each other. Polls show
-- the messages of both sides when a partition heals, or when a paused node is back. A node that is
-- killed forgets its clock and would give out offsets a second time: variants/kafka_5c_durable.lua
-- keeps the logs on disk.

local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"
local outbox = require "hearsay.outbox"

local parameters = node.parameters({
  window = 0.11, -- seconds from message to message: longer is cheaper, and polls lag more
}, ...)

assert(node.is_checked or not node.has_folder, "this script would give out offsets again after a "
  .. "restart. On a real node with a disk, run challenges/variants/kafka_5c_durable.lua")

local logs, clocks, place = log.new(), {}, {} -- by node id: its clock, and its i above

node.on_init(function()
  for i, id in ipairs(node.ids) do
    clocks[id], place[id] = 0, i - 1
  end
end)

-- Stores an entry of a node, and takes note of that node's clock.
local function store(id, entry)
  node.always(entry.clock >= clocks[id], "the clock of a node never goes back", id)
  clocks[id] = entry.clock
  if entry.message ~= nil then
    logs:insert(entry.key, entry.clock * #node.ids + place[id], entry.message)
  elseif entry.committed then
    logs:commit(entry.key, entry.committed)
  end
end

local box

-- Stores an entry of this node and sends it to the others.
local function add(entry)
  store(node.id, entry)
  box:add(entry)
end

box = outbox.start {
  name = "replicate",
  window = parameters.window,
  receive = function(src, entries)
    for _, entry in ipairs(entries) do
      store(src, entry)
    end
    if clocks[src] > clocks[node.id] then
      add({ clock = clocks[src] }) -- skips the offsets below, so that polls need not wait for them
    end
  end,
}

kafka.serve {
  send = function(key, message)
    local clock = clocks[node.id] + 1
    add({ clock = clock, key = key, message = message })
    return clock * #node.ids + place[node.id]
  end,

  poll_all = function(offsets, keys)
    local lowest = math.huge
    for _, clock in pairs(clocks) do
      lowest = math.min(lowest, clock)
    end
    return kafka.read(logs, offsets, keys, 200, (lowest + 1) * #node.ids)
  end,

  commit = function(key, offset)
    if offset > (logs:committed(key) or -1) then
      add({ clock = clocks[node.id], key = key, committed = offset })
    end
  end,

  committed = function(key)
    return logs:committed(key)
  end,
}
