#!/usr/bin/env -S sh -c 'exec "${0%/*}/../../node" "$0" "$@"'
--- Kafka as in challenge 5c, but with the logs on disk, so that nodes may be killed.
--
-- Idea: offsets and watermark are those of kafka_5c.lua. A node announces a message only after
-- syncing it. Its disk may be an old copy, though. So after a restart it first hears from all other
-- nodes, and fetches back the messages that it has lost. Until then it refuses to send.
-- Cost: the messages of 5c, and a wait for the disk, which sends share. After a restart the nodes
-- send each other again what was not yet on all disks at the last write, and count the rest.
-- Weakness: the logs only grow. An old copy loses the messages that no other node has, and their
-- offsets are given out again; `copies=2` prevents that, if you restore one node at a time. An
-- empty disk counts as a first start until another node answers, so give a new machine a copy of
-- any node's kafka.log. Do the same for a damaged log: salvage can leave a gap. What a node takes
-- while another is away must fit in its memory. Otherwise all polls stall, until you restart the
-- nodes with a higher --max-memory.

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
local DEADLINE = 4 -- the same for its copies; Maelstrom ignores a node that answers after 5 s
local FETCH_KEYS, MIN_TIMEOUT, MAX_TIMEOUT = 200, 1, 120 -- of a request, and seconds for its reply
local STABLE = "\0started" -- a key whose committed offset is `stable`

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
local lost = {} -- by node id: the gaps that it can fill, as JSON, which takes less memory
local stable -- all disks have had the messages below this offset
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
  local lowest = watermark(clocks)
  for _, id in ipairs(node.peers) do
    lowest = math.min(lowest, stored[id] or 0)
  end
  stable = math.max(stable, lowest)
end

-- This node's own messages from the stable offset up to a clock, and a summary of each key: the
-- count of its stable messages, each node's last offset among the others, and its committed offset.
local function own_entries(upto)
  local entries = {}
  for _, key in ipairs(logs:keys()) do
    local recent, last = logs:entries(key, stable), {}
    for _, pair in ipairs(recent) do
      last[owner(pair[1])] = pair[1]
      if owner(pair[1]) == node.id and pair[1] // #clocks <= upto then
        entries[#entries + 1] = { key = key, offset = pair[1], message = pair[2] }
      end
    end
    local summary = { key = key, stable = stable, count = logs:count(key) - #recent, last = last,
      committed = key ~= STABLE and logs:committed(key) or nil }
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
  elseif is_new then
    logs:commit(STABLE, stable) -- only with a message, so an idle node needs no room on its disk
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

local function has(key, offset)
  return select(2, logs:read(key, offset, 1, offset + 1)) > 0
end

-- A gap says that another node has `count` messages of a key below an offset, and our message
-- `last`. This tells whether some of them are missing here.
local function is_open(gap)
  return gap.last and not has(gap.key, gap.last) or logs:count(gap.key) < gap.count
    or gap.count > 0 and count_below(gap.key, gap.below) < gap.count
end

local function gap_of(fields)
  return { key = fields[1], count = fields[2], below = fields[3], last = fields[4] }
end

local function take_summary(id, summary)
  local fields = { summary.key, summary.count, summary.stable, summary.last[node.id] }
  stable = math.max(stable, summary.stable)
  if is_open(gap_of(fields)) then
    lost[id] = lost[id] or {}
    table.insert(lost[id], json.encode(fields))
  end
end

node.on("fetch", { offsets = "object" }, function(msg)
  local found, room = {}, flow.limit()
  for key, from in pairs(msg.body.offsets) do
    local list, count, after, bytes = logs:read(key, from, nil, nil, room)
    bytes = bytes + #json.encode(key)
    if bytes > room and next(found) then
      break
    elseif count > 0 and bytes > flow.capacity() then -- one message, which is fetched in parts
      found[key], room = { { after - 1 } }, 0
    elseif count > 0 then
      found[key], room = list, math.max(room - bytes, 0)
    end
  end
  return { type = "fetch_ok", found = found }
end)

node.on("fetch_part", { key = "string", offset = "natural", at = "natural" }, function(msg)
  local text, at = json.encode((logs:read(msg.body.key, msg.body.offset, 1))), msg.body.at
  local after = utf8.offset(text, 0, math.min(at + flow.limit(), #text) + 1)
  return { type = "fetch_part_ok", text = text:sub(at + 1, after - 1) }
end)

local timeout = MIN_TIMEOUT -- it follows the link, or the retries alone would fill a slow one

local function insist(id, body)
  while true do
    local began = node.now()
    local reply = node.rpc(id, body, timeout)
    timeout = math.max(MIN_TIMEOUT, math.min(2 * (node.now() - began), MAX_TIMEOUT))
    if reply then
      return reply
    end
    repeat -- an empty request waits out an outage, so that the time-out stays short
      node.sleep(parameters.window)
    until node.rpc(id, { type = "fetch", offsets = {} }, 5)
  end
end

local function fetch_in_parts(id, key, offset)
  local text = ""
  repeat
    local part = insist(id, { type = "fetch_part", key = key, offset = offset, at = #text }).text
    text = text .. part
  until part == ""
  return assert(json.decode(text))[1][2]
end

-- Takes the fetched messages of a gap, and passes our recent ones on to the other nodes. Returns
-- the offset at which to go on, if there is one.
local function take_fetched(id, gap, list)
  for i, pair in ipairs(list) do
    local offset, message = pair[1], pair[2]
    if message == nil then
      message = fetch_in_parts(id, gap.key, offset)
    end
    if offset < gap.below then
      insert(gap.key, offset, message)
    elseif owner(offset) == node.id and insert(gap.key, offset, message) then
      box:add({ key = gap.key, offset = offset, message = message })
    end
    if i % 100 == 1 then
      node.sleep(0)
    end
  end
  local from = list[#list][1] + 1
  return from <= (gap.last or gap.below - 1) and is_open(gap) and from or nil
end

-- Fetches messages from an offset on, for gaps by key.
local function fetch_back(id, gaps, from)
  local offsets = {}
  for key, gap in pairs(gaps) do
    offsets[key] = is_open(gap) and from or nil
    node.sleep(0)
  end
  while next(offsets) do
    local found = insist(id, { type = "fetch", offsets = offsets }).found
    if not next(found) then
      return
    end
    for key, list in pairs(found) do
      offsets[key] = take_fetched(id, gaps[key], list)
    end
  end
end

local function fill_gaps(id, texts)
  while texts[1] do
    local gaps, bytes = {}, 0
    for _ = 1, math.min(#texts, FETCH_KEYS) do
      local gap = gap_of(json.decode(texts[#texts]))
      if gaps[gap.key] or bytes > flow.limit() then
        break
      end
      gaps[gap.key], bytes = gap, bytes + #table.remove(texts)
    end
    fetch_back(id, gaps, stable_at_start)
    fetch_back(id, gaps, 0) -- a salvaged log has gaps anywhere
  end
end

-- The node announces no clock until it has all messages of its earlier lives, so polls wait too.
local function catch_up()
  local notice = node.after(PATIENCE, function()
    node.set_serving(false, "it has restarted, and must hear from all other nodes")
  end)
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
    local id, texts = next(lost)
    behind, lost[id] = id, nil
    fill_gaps(id, texts)
  end
  behind, recovered = nil, clock
  notice:cancel()
  node.set_serving(true)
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
      if entry.count then
        take_summary(src, entry)
      end
      heard[src] = entry.clock or heard[src]
      clocks[from] = math.max(clocks[from], entry.clock or 0)
      copied[src] = entry.clocks and entry.clocks[me] or copied[src]
      stored[src] = entry.clocks and watermark(entry.clocks) or stored[src]
    end
    raise_stable()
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
    if waiting[1] and logs:sync() then -- the disk may have failed, and work again
      tell({})
    end
  end)
  local is_restart = logs:keys()[1] ~= nil
  stable_at_start = logs:commit(STABLE, 0) -- so each copy of the log differs from a new one
  stable = stable_at_start
  if is_restart then
    behind, recovered = "its disk", math.huge
    catch_up()
  end
end)

kafka.serve {
  send = function(key, message)
    local began = node.now()
    while behind do
      if not changed:wait(began + PATIENCE - node.now()) and behind then
        return nil, errors.new("temporarily_unavailable", ("%s has restarted, and must first hear "
          .. "from %s which offsets it has given out"):format(node.id, behind))
      end
    end
    clock = clock + 1
    local upto, offset = clock, clock * #clocks + me - 1
    insert(key, offset, message)
    tell({ { clock = upto, key = key, offset = offset, message = message } })
    while copies(upto) < math.min(parameters.copies, #clocks) do
      if not changed:wait(began + DEADLINE - node.now()) then
        return nil, errors.new("timeout", "too few disks have the message so far")
      end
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
