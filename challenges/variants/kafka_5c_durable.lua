#!/usr/bin/env -S sh -c 'exec "${0%/*}/../../node" "$0" "$@"'
--- Kafka as in challenge 5c, but with the logs on disk, so that nodes may be killed.
--
-- Idea: offsets and watermark are those of kafka_5c.lua. A node announces a message only after
-- syncing it. So after a kill its log has every offset that it gave out, and it continues above
-- them without asking the others.
-- Cost: the messages of 5c, and a wait for the disk, which sends share. After a restart the nodes
-- send each other their own messages again from the first one on.
-- Weakness: the logs only grow. A node that has lost its disk must not return under its old name,
-- because it would give out offsets a second time.

local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"
local outbox = require "hearsay.outbox"

local parameters = node.parameters({
  window = 0.11, -- seconds from message to message: longer is cheaper, and polls lag more
  most = 200, -- messages of a key in a poll
  copies = 1, -- disks that must have a message before its send is answered: 2 of 3 are a majority
}, ...)

local logs, box, me -- this node is node.ids[me]
local place = {} -- by node id, its place in node.ids
local clock = 0 -- of the newest message in the logs
local clocks = {} -- by place: all messages of that node up to this clock are here
local copied = {} -- by node id: that node has all of our messages up to this clock on its disk
local synced -- `clocks` as the disk has them, and as the other nodes were told
local waiting = {} -- lists of entries for the other nodes, until the disk has them
local changed = node.condition() -- of `copied`

-- Waits for the disk, and then sends entries to the other nodes. The queue keeps them in order,
-- and keeps those of a failed sync for the next one.
local function tell(entries)
  table.insert(waiting, entries)
  assert(logs:sync())
  while not entries.is_told do
    local first = table.remove(waiting, 1)
    first.is_told = true
    for _, entry in ipairs(first) do
      clocks[me], synced = entry.clock or clocks[me], entry.clocks or synced
      box:add(entry)
    end
  end
end

-- This node's own messages up to a clock, and all committed offsets.
local function own_entries(upto)
  local entries = {}
  for _, key in ipairs(logs:keys()) do
    for _, pair in ipairs(logs:entries(key, 0, nil, (upto + 1) * #clocks)) do
      if pair[1] % #clocks == me - 1 then
        entries[#entries + 1] = { key = key, offset = pair[1], message = pair[2] }
      end
    end
    entries[#entries + 1] = { key = key, committed = logs:committed(key) }
  end
  entries[#entries + 1] = { clock = upto, clocks = synced }
  return entries
end

-- How many disks have all of this node's messages up to a clock.
local function copies(upto)
  local count = 1
  for _, their_clock in pairs(copied) do
    count = count + (their_clock >= upto and 1 or 0)
  end
  return count
end

box = outbox.start {
  name = "replicate",
  window = parameters.window,
  receive = function(src, entries)
    local from = place[src]
    local before = clocks[from]
    for _, entry in ipairs(entries) do
      if entry.offset then
        logs:insert(entry.key, entry.offset, entry.message)
        clock = math.max(clock, entry.offset // #clocks)
      elseif entry.committed then
        logs:commit(entry.key, entry.committed)
      end
      clocks[from] = math.max(clocks[from], entry.clock or 0)
      copied[src] = entry.clocks and entry.clocks[me] or copied[src]
    end
    changed:notify()
    if clocks[from] > before then
      tell({ { clock = clock, clocks = { table.unpack(clocks) } } })
    end
  end,
  snapshot = function() return own_entries(clocks[me]) end,
}

node.on_init(function()
  logs = assert(log.open("kafka.log"))
  for i, id in ipairs(node.ids) do
    place[id], clocks[i] = i, 0
  end
  me = place[node.id]
  for _, key in ipairs(logs:keys()) do
    clock = math.max(clock, (logs:last(key) or 0) // #clocks)
  end
  if logs:keys()[1] then -- else this is the first start, and others may not be there yet
    tell(own_entries(clock))
  end
end)

kafka.serve {
  send = function(key, message)
    clock = clock + 1
    local upto, offset = clock, clock * #clocks + me - 1
    logs:insert(key, offset, message)
    tell({ { clock = upto, key = key, offset = offset, message = message } })
    while copies(upto) < math.min(parameters.copies, #clocks) do
      changed:wait()
    end
    return offset
  end,

  poll_all = function(offsets, keys)
    local watermark = (math.min(table.unpack(clocks)) + 1) * #clocks
    return kafka.read(logs, offsets, keys, parameters.most, watermark)
  end,

  commit = function(key, offset)
    logs:commit(key, offset)
    tell({ { key = key, committed = offset } })
  end,

  committed = function(key)
    local offset = logs:committed(key)
    assert(logs:sync())
    return offset
  end,
}
