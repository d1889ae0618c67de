#!/usr/bin/env -S sh -c 'exec "${0%/*}/../../node" "$0" "$@"'
--- Kafka as in challenge 5c, but with the logs on disk, so that nodes may be killed.
--
-- Idea: offsets and watermark are those of kafka_5c.lua. A node announces a message only after
-- syncing it. Its disk may be an old copy, though. So after a restart it first hears from all other
-- nodes, and fetches back the messages that it has lost. Until then it refuses to send.
-- Cost: the messages of 5c, and a wait for the disk, which sends share. After a restart the nodes
-- send each other again those messages that were not yet on all disks, and count the others.
-- Weakness: the logs only grow. An old copy loses the messages that no other node has, and their
-- offsets are given out again; `copies=2` prevents that, if you restore one node at a time. An
-- empty disk counts as a first start until another node answers, so give a new machine a copy of
-- any node's kafka.log. Do the same for a damaged log: salvage can leave a gap. What a node takes
-- while another is away must fit in its memory. Otherwise all polls stall, until you restart it
-- with a higher --max-memory.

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
local STABLE = "\0started" -- a key; all disks have had the messages below its committed offset

local logs, box, me -- this node is node.ids[me]
local place = {} -- by node id, its place in node.ids
local clock = 0 -- of the newest message in the logs
local clocks = {} -- by place: all messages of that node up to this clock are here
local copied = {} -- by node id: that node has all of our messages up to this clock on its disk
local stored = {} -- by node id: that node has all messages below this offset on its disk
local synced -- `clocks` as the disk has them, and as the other nodes were told
local waiting = {} -- lists of entries for the other nodes, until the disk has them
local recovered = 0 -- no message of this node's earlier lives has a later clock
local heard = {} -- by node id: its clock, once this life has got all that it had
local lost = {} -- by node id: its summaries of the keys in which this disk has lost messages
local stable_at_start -- an old copy has the messages below this offset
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

local function watermark(of_clocks)
  return (math.min(table.unpack(of_clocks)) + 1) * #clocks
end

local function raise_stable()
  local stable = watermark(clocks)
  for _, id in ipairs(node.peers) do
    stable = math.min(stable, stored[id] or 0)
  end
  logs:commit(STABLE, stable)
end

-- This node's own messages from the stable offset up to a clock, and a summary of each key: the
-- count of its stable messages, each node's last offset among the others, and its committed offset.
local function own_entries(upto)
  local entries, stable = {}, logs:committed(STABLE)
  for _, key in ipairs(logs:keys()) do
    local recent, last = logs:entries(key, stable), {}
    for _, pair in ipairs(recent) do
      last[owner(pair[1])] = pair[1]
      if owner(pair[1]) == node.id and pair[1] // #clocks <= upto then
        entries[#entries + 1] = { key = key, offset = pair[1], message = pair[2] }
      end
    end
    local summary = { key = key, stable = stable, count = logs:count(key) - #recent, last = last,
      committed = logs:committed(key) }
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

local function count_below(key, offset)
  local count = logs:count(key)
  repeat
    local _, found, after = logs:read(key, offset, nil, nil, flow.limit())
    count, offset = count - found, after
  until found == 0
  return count
end

-- Whether another node's summary shows stable messages, or ours, that are not in the logs.
local function has_lost(summary)
  local key, last = summary.key, summary.last[node.id]
  if last and not logs:entries(key, last, 1, last + 1)[1] then
    return true
  end
  return summary.count > 0 and count_below(key, summary.stable) < summary.count
end

-- Takes back such messages from an offset on, and passes our recent ones on to the other nodes.
local function fetch_back(id, summary, from)
  local key, timeout = summary.key, 5
  local last = summary.last[node.id] or summary.stable - 1
  while from and from <= last do
    behind = id
    local reply = node.rpc(id, { type = "fetch", key = key, from = from }, timeout)
    if not reply then
      timeout = math.min(2 * timeout, MAX_TIMEOUT) -- or the retries alone would fill a slow link
      node.sleep(1)
    else
      from = nil -- unless that node has more
      for i, pair in ipairs(reply.pairs) do
        from = pair[1] + 1
        if pair[1] < summary.stable then
          insert(key, pair[1], pair[2])
        elseif owner(pair[1]) == node.id and insert(key, pair[1], pair[2]) then
          box:add({ key = key, offset = pair[1], message = pair[2] })
        end
        if i % 100 == 0 then
          node.sleep(0)
        end
      end
    end
  end
end

local function fetch_all_back(id, summaries)
  local running = FETCHES
  for _ = 1, FETCHES do
    node.spawn(function()
      while summaries[1] do
        local summary = table.remove(summaries)
        for _, from in ipairs({ stable_at_start, 0 }) do -- a salvaged log has gaps anywhere
          if has_lost(summary) then
            fetch_back(id, summary, from)
          end
        end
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
  local found = logs:read(msg.body.key, msg.body.from, nil, nil, flow.limit())
  return { type = "fetch_ok", pairs = found }
end)

-- The node announces no clock until it has all messages of its earlier lives, so polls wait too.
local function catch_up()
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
  while next(lost) do
    local id, summaries = next(lost)
    lost[id] = nil
    fetch_all_back(id, summaries)
  end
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
      if entry.count and has_lost(entry) then
        lost[src] = lost[src] or {}
        table.insert(lost[src], entry)
      end
      heard[src] = entry.clock or heard[src]
      clocks[from] = math.max(clocks[from], entry.clock or 0)
      copied[src] = entry.clocks and entry.clocks[me] or copied[src]
      stored[src] = entry.clocks and watermark(entry.clocks) or stored[src]
    end
    if lost[src] and not behind then -- its disk was empty
      behind = src
      node.spawn(catch_up)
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
    raise_stable()
    if waiting[1] and logs:sync() then -- the disk may have failed, and work again
      tell({})
    end
  end)
  local is_restart = logs:keys()[1] ~= nil
  stable_at_start = logs:commit(STABLE, 0) -- so each copy of the log differs from a new one
  if is_restart then
    behind, recovered = "its disk", math.huge
    catch_up()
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
    return kafka.read(logs, offsets, keys, parameters.most, behind and 0 or watermark(clocks))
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
