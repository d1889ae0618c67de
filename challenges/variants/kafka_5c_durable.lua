#!/usr/bin/env -S sh -c 'exec "${0%/*}/../../node" "$0" "$@"'
--- Kafka as in challenge 5c, but with the logs on disk, so that nodes may be killed.
--
-- Idea: offsets and watermark are those of kafka_5c.lua. A node announces a message only after
-- syncing it. Its disk may be an old copy, though. So after a restart it first hears from all other
-- nodes, and fetches back its messages that only they have. Until then it refuses to send.
-- Cost: the messages of 5c, and a wait for the disk, which sends share. After a restart the nodes
-- send each other their own messages again from the first one on, and need memory for them.
-- Weakness: the logs only grow. An old copy loses the messages that no other node has, and their
-- offsets are given out again; `copies=2` prevents that, if you restore one node at a time. An
-- empty disk counts as a first start, so give a new machine a copy of any node's kafka.log. Do
-- the same for a damaged log: salvage leaves gaps. A node that runs out of memory stalls the polls
-- of all, until you restart it with a higher --max-memory.

local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local kafka = require "hearsay.kafka"
local log = require "hearsay.log"
local node = require "hearsay"
local outbox = require "hearsay.outbox"

local parameters = node.parameters({
  window = 0.11, -- seconds from message to message: longer is cheaper, and polls lag more
  most = 200, -- messages of a key in a poll
  copies = 1, -- disks that must have a message before its send is answered: 2 of 3 are a majority
}, ...)

local PATIENCE = 1 -- seconds that a send waits for a restarted node to catch up
local FETCHES, MAX_TIMEOUT = 32, 120 -- keys that it fetches back at a time, and seconds for a reply
local STARTED = "\0started" -- a key that makes each copy of the log differ from a new one

local logs, box, me -- this node is node.ids[me]
local place = {} -- by node id, its place in node.ids
local clock = 0 -- of the newest message in the logs
local clocks = {} -- by place: all messages of that node up to this clock are here
local copied = {} -- by node id: that node has all of our messages up to this clock on its disk
local synced -- `clocks` as the disk has them, and as the other nodes were told
local waiting = {} -- lists of entries for the other nodes, until the disk has them
local recovered = 0 -- no message of this node's earlier lives has a later clock
local heard = {} -- by node id: its clock, once this life has got all that it had
local lost = {} -- of {id, key, last}: that node has messages of ours that the disk lacks
local behind -- after a restart: the node that this one waits for
local changed = node.condition() -- of `copied`, `heard` and `behind`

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

local function owner(offset)
  return node.ids[offset % #clocks + 1]
end

-- This node's own messages up to a clock, and for each key its committed offset and each node's
-- last offset.
local function own_entries(upto)
  local entries = {}
  for _, key in ipairs(logs:keys()) do
    local last = {}
    for _, pair in ipairs(logs:entries(key)) do
      last[owner(pair[1])] = pair[1]
      if owner(pair[1]) == node.id and pair[1] // #clocks <= upto then
        entries[#entries + 1] = { key = key, offset = pair[1], message = pair[2] }
      end
    end
    local summary = { key = key, committed = logs:committed(key), last = last }
    entries[#entries + 1] = json.raw(json.encode(summary)) -- a text takes less memory
  end
  entries[#entries + 1] = { clock = clocks[me], clocks = synced }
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

local function insert(key, offset, message)
  local is_new, conflict = logs:insert(key, offset, message)
  if conflict then
    node.log("%s has given out offset %d of %s twice: did it lose its disk?", owner(offset), offset,
      key)
  end
  clock = math.max(clock, offset // #clocks)
  return is_new
end

local function has(key, offset)
  return logs:entries(key, offset, 1, offset + 1)[1] ~= nil
end

-- Takes back our messages of a key from another node, and passes them on to the rest.
local function fetch_back(gap)
  local from, timeout = 0, 5
  while from and not has(gap.key, gap.last) do
    behind = gap.id
    local reply = node.rpc(gap.id, { type = "fetch", key = gap.key, from = from }, timeout)
    if not reply then
      timeout = math.min(2 * timeout, MAX_TIMEOUT) -- or the retries alone would fill a slow link
      node.sleep(1)
    else
      from = nil -- unless that node has more
      for _, pair in ipairs(reply.pairs) do
        from = pair[1] + 1
        if owner(pair[1]) == node.id and insert(gap.key, pair[1], pair[2]) then
          box:add({ key = gap.key, offset = pair[1], message = pair[2] })
        end
      end
    end
  end
end

local function fetch_all_back()
  local running = FETCHES
  for _ = 1, FETCHES do
    node.spawn(function()
      while lost[1] do
        fetch_back(table.remove(lost))
        node.sleep(0)
      end
      running = running - 1
      changed:notify()
    end)
  end
  while running > 0 do
    changed:wait()
  end
end

node.on("fetch", { key = "string", from = "natural" }, function(msg)
  local found = logs:read(msg.body.key, msg.body.from, parameters.most, nil, flow.limit())
  return { type = "fetch_ok", pairs = found }
end)

-- The node announces no clock until it has all messages of its earlier lives, so polls wait too.
local function catch_up()
  behind, recovered = "its disk", math.huge
  box:add({}) -- makes the outbox greet the others at once
  for i, key in ipairs(logs:keys()) do
    clock = math.max(clock, (logs:last(key) or 0) // #clocks)
    if i % 100 == 0 then
      node.sleep(0)
    end
  end
  for _, id in ipairs(node.peers) do
    behind = id
    while not heard[id] do
      changed:wait()
    end
    clock = math.max(clock, heard[id])
  end
  fetch_all_back()
  behind, recovered = nil, clock
  changed:notify()
  tell({ { clock = clock, clocks = { table.unpack(clocks) } } })
end

box = outbox.start {
  name = "replicate",
  window = parameters.window,
  receive = function(src, entries)
    local from = place[src]
    local before = clocks[from]
    for _, entry in ipairs(entries) do
      if entry.offset then
        insert(entry.key, entry.offset, entry.message)
      elseif entry.committed then
        logs:commit(entry.key, entry.committed)
      end
      local last = behind and entry.last and entry.last[node.id]
      if last and not has(entry.key, last) then
        table.insert(lost, { id = src, key = entry.key, last = last })
      end
      heard[src] = entry.clock or heard[src]
      clocks[from] = math.max(clocks[from], entry.clock or 0)
      copied[src] = entry.clocks and entry.clocks[me] or copied[src]
    end
    changed:notify()
    if clocks[from] > before then
      tell({ { clock = behind and 0 or clock, clocks = { table.unpack(clocks) } } })
    end
  end,
  snapshot = function() return own_entries(math.max(clocks[me], recovered)) end,
}

node.on_init(function()
  logs = assert(log.open("kafka.log"))
  for i, id in ipairs(node.ids) do
    place[id], clocks[i] = i, 0
  end
  me = place[node.id]
  node.every(1, function()
    if waiting[1] and logs:sync() then -- the disk may have failed, and work again
      tell({})
    end
  end)
  if logs:keys()[1] then
    catch_up()
  else
    logs:commit(STARTED, 0)
  end
end)

kafka.serve {
  send = function(key, message)
    local deadline = node.now() + PATIENCE
    while behind do
      if not changed:wait(deadline - node.now()) and behind then
        return nil, errors.new("temporarily_unavailable", ("%s has restarted, and must first hear "
          .. "from %s which offsets it has given out"):format(node.id, behind))
      end
    end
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
