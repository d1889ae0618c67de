--- Rebuilds the logs from a history: which message is at which offset, who sent it, and who polled
-- it.
--
-- Offsets may be sparse, so the checker compares ranks. The rank of an offset is its place among
-- all offsets that a send returned or a poll showed. Two messages are neighbours if their ranks
-- differ by one.
--
-- A log is a table
--
--   key, messages    its messages, in the order in which sends and polls first name them
--   named_by         the first poll that lists it, or nil
--   was_polled       whether a poll showed a message of it
--   offsets          the known offsets, in order
--   at               offset to the list of messages that were seen there; several are an error
--   rank_of          offset to rank
--   by_rank          rank to the first message that was seen there
--
-- and a message
--
--   log, value
--   send             the operation that sent it, or nil
--   offsets          where it was seen; several are an error
--   rank             the highest rank at which it is the first message, or nil
--   first_rank       its lowest rank, or nil
--   first_poll       the poll that showed it and ended first, or nil
--   known_us         when its send was acknowledged or a poll first showed it, or nil
-- @module sim.checkers.kafka.versions

local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local versions = {}

local function find_log(found, key)
  local log = found.by_key[key]
  if not log then
    log = { key = key, messages = {}, ids = {}, at = {}, by_rank = {}, rank_of = {} }
    found.by_key[key] = log
  end
  return log
end

local function find_message(log, sent)
  local id = value.key(sent)
  local message = log.ids[id]
  if not message then
    message = { log = log, value = sent, offsets = {} }
    log.ids[id], log.messages[#log.messages + 1] = message, message
  end
  return message
end

-- Whether a message was seen at an offset before. A faulty node can make either list long, so this
-- searches the shorter list.
local function is_placed(log, offset, message)
  local there = log.at[offset]
  if there and #there < #message.offsets then
    return lists.contains(there, message)
  end
  return there ~= nil and lists.contains(message.offsets, offset)
end

-- Notes that a message was seen at an offset.
local function place(log, offset, message)
  if not is_placed(log, offset, message) then
    table.insert(message.offsets, offset)
    lists.add(log.at, offset, message)
  end
end

local function take_send(found, op)
  local log = find_log(found, op.value.key)
  local message = find_message(log, op.value.msg)
  message.send, found.sent[op] = op, message
  if op.outcome == "ok" then
    place(log, op.result, message)
    message.known_us = op.complete_us
    found.acknowledged = found.acknowledged + 1
  end
end

local function take_poll(found, op)
  local reads = {}
  for _, key in ipairs(sorted.keys(op.result)) do
    local shown, log, messages = op.result[key], find_log(found, key), {}
    log.named_by = log.named_by or op
    if shown[1] then
      log.was_polled = true
      for i, pair in ipairs(shown) do
        local message = find_message(log, pair[2])
        place(log, pair[1], message)
        messages[i] = message
        if not message.first_poll or op.complete_index < message.first_poll.complete_index then
          message.first_poll = op
        end
      end
      reads[#reads + 1] = { log = log, messages = messages, pairs = shown }
    end
  end
  found.reads[op] = reads
end

local function rank(log)
  log.offsets = sorted.keys(log.at)
  for i, offset in ipairs(log.offsets) do
    local there = log.at[offset]
    log.rank_of[offset], log.by_rank[i], there[1].rank = i, there[1], i
    for _, message in ipairs(there) do
      message.first_rank = message.first_rank or i
    end
  end
end

--- Reads a history.
-- @tparam {operation,...} history see sim.checkers.kafka
-- @treturn table `logs`, sorted by key, and the same as `by_key`; `sent`, a map from each send to
--   its message; `reads`, a map from each acknowledged poll to what it showed, a list of `{log,
--   messages, pairs}` sorted by key, without empty logs; `acknowledged` and `polled`, counts of
--   messages; `judged`, whether some message was both acknowledged and polled
function versions.read(history)
  local found = { logs = {}, by_key = {}, sent = {}, reads = {}, acknowledged = 0, polled = 0 }
  for _, op in ipairs(history) do
    if op.f == "send" then
      take_send(found, op)
    elseif op.f == "poll" and op.outcome == "ok" then
      take_poll(found, op)
    end
  end
  for i, key in ipairs(sorted.keys(found.by_key)) do
    local log = found.by_key[key]
    found.logs[i] = log
    rank(log)
    for _, message in ipairs(log.messages) do
      local poll = message.first_poll
      if poll then
        found.polled = found.polled + 1
        found.judged = found.judged or message.send and message.send.outcome == "ok"
        message.known_us = math.min(message.known_us or math.huge, poll.complete_us)
      end
    end
  end
  return found
end

return versions
