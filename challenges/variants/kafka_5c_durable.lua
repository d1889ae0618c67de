#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Kafka as in challenge 5c, but with the logs on disk, so that nodes may be killed.
--
-- Idea: as in kafka_5c.lua, a node counts messages with a Lamport clock. Node i of n, from 0, gives
-- out the offsets clock * n + i. Polls stop at the watermark: below the lowest clock of any node,
-- nothing new can appear. New here: a node syncs each entry before anyone hears of it. So a kill
-- takes back nothing that a client or a peer knows.
--
--     client -- send --> n0: insert, sync -- message, clock --> n1: insert, sync
--            <- offset -     with copies=2, only after <-- clocks --'
--
-- Nodes send each other three kinds of entries:
--
--     {key, offset, message, clock}   a new message; its sender's later ones have higher clocks
--     {clock, clocks}                 that promise, and how far its disk has each node's messages
--     {key, committed}                a committed offset
--
-- A node that starts asks its peers whether its disk is empty or old, and fetches what it has lost.
-- hearsay.kafka.recovery does that. Inserts and reads go through it too, since it tracks which
-- messages are on all disks.
--
-- Cost: the messages of 5c, and a wait for the disk, which concurrent sends share.
-- Survives what 5c survives, and kills of any nodes. With `copies=2`, messages survive a lost disk.
-- Weakness: the logs only grow, and polls show nothing new while any node is down.

local errors = require "hearsay.errors"
local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"
local outbox = require "hearsay.outbox"
local recoveries = require "hearsay.kafka.recovery"

local parameters = node.parameters({
  window = 0.11, -- seconds from message to message: longer is cheaper, and polls lag more
  most = 200, -- messages of a key in a poll
  copies = 1, -- disks that must have a message before its send is answered: 2 of 3 are a majority
}, ...)

local DEADLINE = 4 -- seconds that a send waits for its copies; Maelstrom's clients wait 5

local place, me = {}, nil -- by node id, its place in node.ids, which is i + 1; and ours
local clocks = {} -- by place: all messages of that node up to this clock are here; ours, synced
local told_clocks -- `clocks` as the disk has them, and as the peers were told
local copied, changed = {}, node.condition() -- by peer: its disk has our messages up to this clock
local unsynced, told = {}, 0 -- entries for the peers that wait for the disk; how many went before
local replica = { clock = 0, clocks = clocks } -- the newest message's clock; also `logs` and `box`
local recovery

-- Waits for the disk, and then sends the entries that this sync covers to the peers, in order.
local function flush()
  local covered = told + #unsynced
  assert(replica.logs:sync())
  while told < covered do
    local entry = unsynced[1]
    replica.box:add(entry)
    clocks[me], told_clocks = math.max(clocks[me], entry.clock or 0), entry.clocks or told_clocks
    table.remove(unsynced, 1)
    told = told + 1
  end
end

local function tell(entry)
  table.insert(unsynced, entry)
  flush()
end

-- Confirms the peers' messages. Our own clock promises that we add no message at or below it.
local function announce()
  local clock = recovery:may_announce() and replica.clock or 0 -- 0 while it may lack own messages
  tell({ clock = clock, clocks = { table.unpack(clocks) } })
end

-- How many disks have all of this node's messages up to a clock.
local function copies(clock)
  local count = 1
  for _, their_clock in pairs(copied) do
    count = count + (their_clock >= clock and 1 or 0)
  end
  return count
end

recovery = recoveries.new(replica, announce)

replica.box = outbox.start {
  name = "replicate",
  window = parameters.window,
  receive = function(src, entries)
    local from = place[src]
    local before = clocks[from]
    for _, entry in ipairs(entries) do
      if entry.offset then
        recovery:insert(entry.key, entry.offset, entry.message) -- also raises replica.clock
      elseif entry.committed then
        replica.logs:commit(entry.key, entry.committed)
      end
      clocks[from] = math.max(clocks[from], entry.clock or 0)
      copied[src] = entry.clocks and entry.clocks[me] or copied[src]
    end
    recovery:receive(src, entries)
    changed:notify()
    if clocks[from] > before then
      announce()
    end
  end,
  snapshot = function() -- for a peer, when it or this node has started
    local entries = recovery:snapshot(unsynced) -- all that the peer may lack, except for these
    table.insert(entries, { clock = clocks[me], clocks = told_clocks })
    return entries
  end,
}

node.on_init(function()
  for i, id in ipairs(node.ids) do
    place[id], clocks[i] = i, 0
  end
  me, replica.logs = place[node.id], assert(log.open("kafka.log", { gate = false }))
  recovery:start()
  node.every(1, function()
    if unsynced[1] and replica.logs:sync() then -- a full disk has room again
      flush()
    end
  end)
end)

kafka.serve {
  send = function(key, message)
    local deadline = node.now() + DEADLINE
    recovery:wait() -- refuses the request if the node is still catching up
    local clock = recovery:next_clock()
    local offset = clock * #node.ids + me - 1
    recovery:insert(key, offset, message)
    tell({ clock = clock, key = key, offset = offset, message = message })
    while copies(clock) < math.min(parameters.copies, #node.ids) do
      if not changed:wait(deadline - node.now()) then
        return nil, errors.new("timeout", "too few disks have the message so far")
      end
    end
    return offset
  end,

  poll_all = function(offsets, keys)
    recovery:wait()
    local watermark = (math.min(table.unpack(clocks)) + 1) * #node.ids
    return recovery:read(offsets, keys, parameters.most, watermark)
  end,

  commit = function(key, offset)
    replica.logs:commit(key, offset)
    tell({ key = key, committed = offset })
  end,

  committed = function(key)
    recovery:wait()
    local offset = replica.logs:committed(key)
    assert(replica.logs:sync()) -- another request may have just committed it
    return offset
  end,
}
