--- Follows an event at a node back through the messages that could have caused it. Stories use this
--- to choose the messages that they show.
---
--- By Lamport's happened-before relation, nearly every earlier message is a possible cause. So this
--- module keeps only the closest causes. The cause of a reply is its request. The cause of any
--- other event is the last message that its node received, if that message arrived shortly before.
--- If that message is one of several replies to a broadcast, the other replies are causes too,
--- since the node may have waited for a quorum.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

--- An event at a node whose causes are wanted, such as a claim or a reply to a client.
---@class sim.Anchor
---@field node string
---@field time_us integer when the event happened, in microseconds since the load began
---@field before integer? the index of the last journal event that can have caused this event

local lineage = {}

local REACTION_US = 10000 -- time to react to a message, not counting a busy node or its disk
local SLOW_DISK_US = 200000
local KINDS = 3
local DEPTH = 6 -- the longest chain of messages that is followed back
local QUORUM = 4 -- the most replies to one broadcast that are kept as causes of an event

-- Returns the index of the last message that arrived early enough to have caused the event
-- `anchor`, or 0 if there is none.
---@param arrivals sim.Arrival[]
---@param anchor sim.Anchor
---@return integer
local function last_before(arrivals, anchor)
  local low, high = 0, #arrivals
  while low < high do
    local middle = (low + high + 1) // 2
    local arrival = arrivals[middle]
    if arrival.time_us > anchor.time_us or arrival.at > (anchor.before or math.huge) then
      high = middle - 1
    else
      low = middle
    end
  end
  return low
end

-- Whether two messages answer the same broadcast, or look as if they did.
---@param a sim.Arrival
---@param b sim.Arrival
---@return boolean
local function are_siblings(a, b)
  local x, y = a.message.request, b.message.request
  if x and y then
    return x.kind == y.kind and math.abs(x.sent_us - y.sent_us) < 1000 and x.dest ~= y.dest
  end
  return a.message.kind == b.message.kind and a.message.src ~= b.message.src
    and a.time_us == b.time_us
end

-- Returns the messages that most likely triggered an event: the last message that its node received
-- shortly before, and other replies to the same broadcast.
---@param journal sim.Journal
---@param anchor sim.Anchor
---@param reaction_us number
---@return sim.Message[]
local function triggers(journal, anchor, reaction_us)
  local arrivals = journal.arrivals[anchor.node] or {}
  local place = last_before(arrivals, anchor)
  local last = arrivals[place]
  if not last or last.time_us < anchor.time_us - reaction_us then
    return {}
  end
  local found = { last.message }
  for i = place - 1, math.max(1, place - 4 * QUORUM), -1 do
    if #found < QUORUM and not last.message.is_clients and are_siblings(last, arrivals[i]) then
      found[#found + 1] = arrivals[i].message
    end
  end
  return found
end

-- Returns the messages that a node may still have been processing at the time of an event, because
-- it was busy or waited for its disk. It returns the latest message of each kind, for up to KINDS
-- kinds.
---@param journal sim.Journal
---@param anchor sim.Anchor
---@param reaction_us number
---@return sim.Message[]
local function waiting(journal, anchor, reaction_us)
  local arrivals, found, is_seen = journal.arrivals[anchor.node] or {}, {}, {}
  local place = last_before(arrivals, anchor)
  local is_at_once = arrivals[place] and arrivals[place].time_us == anchor.time_us
  for i = is_at_once and 0 or place, 1, -1 do
    local message = arrivals[i].message
    if arrivals[i].time_us < anchor.time_us - reaction_us or #found == KINDS then
      break
    elseif not is_seen[message.kind] then
      found[#found + 1], is_seen[message.kind] = message, true
    end
  end
  return found
end

-- Returns how long a node may take to act on a message.
---@param run sim.Run
---@return number # the time in microseconds
local function reaction_time(run)
  local has_slow_disk = lists.filter(run.faults, function(window)
    return faults.traits(window.fault).strikes == "disks"
  end)[1]
  return REACTION_US + (run.opts.batch_time + 2 * run.opts.sync_time) * 1000
    + (has_slow_disk and SLOW_DISK_US or 0)
end

--- Returns whether a message is the copy of a broadcast that a node sends to itself, or the reply
--- to that copy. A failure's story can omit such a message, because the copies to other nodes show
--- the same. Any other message from a node to itself is kept, because it takes time to arrive and
--- may be overtaken.
---@param journal sim.Journal
---@param message sim.Message
---@return boolean
function lineage.is_own_share(journal, message)
  local sent = message.request or message
  for id = sent.id - 1, sent.id + 1, 2 do
    local other = journal.by_id[id]
    if sent.src == sent.dest and other and other.src == sent.src and other.dest ~= sent.dest
      and other.kind == sent.kind and math.abs(other.sent_us - sent.sent_us) < 1000 then
      return true
    end
  end
  return false
end

--- Returns the messages that most likely caused `message` to be sent, such as the request of a
--- reply.
---@param journal sim.Journal
---@param message sim.Message
---@param run sim.Run
---@return sim.Message[]
function lineage.triggers(journal, message, run)
  return message.request and not message.is_clients and { message.request } or triggers(journal,
    { node = message.src, time_us = message.sent_us, before = message.sent_at }, reaction_time(run))
end

--- Returns the set of all messages that happened before any of the events in `anchors`, by
--- Lamport's happened-before relation.
---@param journal sim.Journal
---@param anchors sim.Anchor[]
---@return table<sim.Message, true>
function lineage.past(journal, anchors)
  local arrivals, until_us, past = {}, {}, {}
  for _, anchor in ipairs(anchors) do
    until_us[anchor.node] = math.max(until_us[anchor.node] or anchor.time_us, anchor.time_us)
  end
  for _, of_node in pairs(journal.arrivals) do
    lists.append(arrivals, of_node)
  end
  table.sort(arrivals, function(a, b) return a.at > b.at end)
  for _, arrival in ipairs(arrivals) do
    local message = arrival.message
    if arrival.time_us <= (until_us[message.dest] or -math.huge) then
      past[message] = true
      until_us[message.src] = math.max(until_us[message.src] or message.sent_us, message.sent_us)
    end
  end
  return past
end

--- Returns the messages between servers that led to the events in `anchors`, the closest causes
--- first.
---@param journal sim.Journal
---@param anchors sim.Anchor[]
---@param run sim.Run
---@return sim.Message[]
function lineage.trace(journal, anchors, run)
  local reaction_us = reaction_time(run)
  local found, is_known, level = {}, {}, {}
  for _, anchor in ipairs(anchors) do
    lists.append(level, triggers(journal, anchor, reaction_us))
    lists.append(level, waiting(journal, anchor, reaction_us))
  end
  for _ = 1, DEPTH do
    local earlier = {}
    for _, message in ipairs(level) do
      if not is_known[message] and not message.is_clients then
        is_known[message] = true
        if not lineage.is_own_share(journal, message) then
          found[#found + 1] = message
        end
        lists.append(earlier, lineage.triggers(journal, message, run))
      end
    end
    level = earlier
  end
  return found
end

return lineage
