--- Adds the messages that were lost, delayed or duplicated by a fault of a whole link or node.
--- There may be hundreds, so messages of one kind on one link share a line, and only the lines that
--- most likely mattered are shown.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local messages_of = require "sim.show.story.messages"

---@class sim.Fate a line of the story that stands for similar lost, late or duplicated messages
---@field first sim.Message the message that the line quotes
---@field time_us integer
---@field count integer
---@field weight integer higher if these messages more likely contributed to the failure
---@field parts sim.Message[]? one message for each receiver, if the line is a broadcast

local fates = {}

local MAX_LOST, MAX_LATE, MAX_COPIED = 8, 5, 4 -- the maximum lines of each kind
local REACTION_US = 10000 -- a message sent this soon after an arrival may be a reaction to it

-- Counts a message in the story's line for its sender, receiver and kind. The line quotes whichever
-- of its messages has the highest weight.
---@param lines sim.Fate[]|table<string, sim.Fate>
---@param message sim.Message
---@param time_us integer
---@param weight integer
local function collect(lines, message, time_us, weight)
  local key = table.concat({ message.src, message.dest, message.kind }, " ")
  local line = lines[key] or { count = 0, weight = -1 }
  if not lines[key] then
    lines[key], lines[#lines + 1] = line, line
  end
  line.count = line.count + 1
  if weight > line.weight then
    line.first, line.time_us, line.weight = message, time_us, weight
  end
end

-- Returns the `count` lines with the highest weights, in their original order. Later lines win
-- ties.
---@param lines sim.Fate[]
---@param count integer
---@return sim.Fate[]
local function heaviest(lines, count)
  local ranked = lists.append({}, lines)
  table.sort(ranked, function(a, b)
    return a.weight > b.weight or a.weight == b.weight and a.first.sent_at > b.first.sent_at
  end)
  ranked = table.move(ranked, 1, math.min(count, #ranked), 1, {})
  return lists.filter(lines, function(line) return lists.contains(ranked, line) end)
end

-- Merges the lines of a broadcast: equal messages that one node sent in the same millisecond.
---@param lines sim.Fate[]
---@return sim.Fate[]
local function broadcasts(lines)
  local joined, by_key = {}, {}
  for _, line in ipairs(lines) do
    local first = line.first
    local key = ("%s %d %s"):format(first.src, first.sent_us // 1000, fields.substance(first))
    local group = by_key[key]
    if group then
      group.count, group.weight = group.count + line.count - 1, math.max(group.weight, line.weight)
      table.insert(group.parts, first)
    else
      by_key[key], joined[#joined + 1], line.parts = line, line, { first }
    end
  end
  return joined
end

---@param line sim.Fate
---@return string
local function more(line)
  return line.count > 1 and (" (%d more like it)"):format(line.count - 1) or ""
end

--- Adds a few lines about lost messages. It prefers messages whose content did not reach the
--- receiver in another copy. Next it prefers those sent at most twice, since the others are
--- probably heartbeats.
---@param writer sim.MessageWriter
---@param end_us number the time of the failure; later messages cannot have caused it
function fates.add_lost(writer, end_us)
  local lines, sent, arrived = {}, {}, {}
  local function key_of(message)
    return message.dest .. " " .. fields.substance(message)
  end
  for _, message in ipairs(writer.journal.messages) do
    local key = key_of(message)
    sent[key] = (sent[key] or 0) + 1
    arrived[key] = arrived[key] or message.received_us and message.received_us <= end_us
  end
  for _, message in ipairs(writer.journal.messages) do
    if message.drop and message.sent_us < end_us and not message.is_clients
      and not writer.is_added[message] then
      local key = key_of(message)
      collect(lines, message, message.sent_us,
        (arrived[key] and 0 or 2) + (sent[key] <= 2 and 1 or 0))
    end
  end
  for _, group in ipairs(heaviest(broadcasts(lines), MAX_LOST)) do
    local first, parts = group.first, assert(group.parts)
    writer.add(first.sent_us, "message", ("%s sends %s to %s, which is lost%s"):format(first.src,
      writer:words(first),
      format.join(lists.map(parts, function(part) return part.dest end), " and "), more(group)),
      first.src, lists.map(parts, messages_of.arrow))
  end
end

--- Adds lines for late and duplicated messages. It prefers a message if the receiver reacts by
--- answering a client, or by sending something that it does not send in the passing run.
---@param writer sim.MessageWriter
---@param run sim.Run
---@param end_us number
function fates.add_late(writer, run, end_us)
  local late, copied, reactions = {}, {}, {}
  for _, message in ipairs(writer.journal.messages) do
    if writer:differs(message) or message.is_clients then
      lists.add(reactions, message.src, message)
    end
  end
  for _, id in ipairs(run.faults[1] and run.opts.nodes or {}) do
    local has_come, sent, next_sent = {}, reactions[id] or {}, 1
    for _, arrival in ipairs(writer.journal.arrivals[id] or {}) do
      local message = arrival.message
      while sent[next_sent] and sent[next_sent].sent_at < arrival.at do
        next_sent = next_sent + 1
      end
      local reaction = sent[next_sent]
      local weight = reaction and reaction.sent_us - arrival.time_us <= REACTION_US
        and (reaction.sent_at - arrival.at == 1 and 2 or 1) or 0
      if arrival.time_us <= end_us and not message.is_clients
        and not writer.is_affected[message] then
        if has_come[message] then
          collect(copied, message, arrival.time_us, weight)
        elseif messages_of.is_late(arrival.time_us - message.sent_us, run)
          and not writer.is_added[message] then
          collect(late, message, arrival.time_us, weight)
        end
      end
      has_come[message] = true
    end
  end
  for _, kind in ipairs({ { "late", heaviest(late, MAX_LATE) },
    { "copy of the", heaviest(copied, MAX_COPIED) } }) do
    for _, line in ipairs(kind[2]) do
      local first = line.first
      writer.add(line.time_us, "message", ("%s gets the %s %s that %s sent at %s%s"):format(
        first.dest, kind[1], writer:words(first), first.src, format.seconds(first.sent_us * 1000),
        more(line)), first.dest, { messages_of.arrow(first) })
    end
  end
end

return fates
