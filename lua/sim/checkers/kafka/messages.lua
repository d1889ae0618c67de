--- Errors that concern single messages, with Jepsen's names.
--
--   lost-write            acknowledged and never polled, although its offset is at or below that of
--                         a message that was polled
--   unseen                acknowledged and never polled. So every lost message is also unseen
--   duplicate             one message at several offsets
--   inconsistent-offsets  several messages at one offset
--   G1a                   polled, although its send failed
--   G1c-process           polled before its send began, by the same process
--   G1c-realtime          polled before its send began, by another process
--   never-sent            polled, and nobody sent it to that key
--   empty-key             polls list a key without ever showing a message of it. Maelstrom's
--                         checker crashes on such a key
--
-- Jepsen finds the G1c as cycles in a graph of dependencies: from the send of a message to each
-- poll that shows it (wr), and from an operation to those that begin after its end (realtime). No
-- operation both sends and polls, so wr and realtime alternate in a cycle. Take the poll of the
-- cycle that ended first. Its message was sent after another poll of the cycle had ended, so also
-- after this one. So each cycle contains a poll that ended before its message was sent, and it is
-- enough to look for those.
-- @module sim.checkers.kafka.messages

local messages = {}

-- Finds acknowledged messages that nobody polled. A message at several offsets counts at the
-- lowest.
local function judge_unpolled(log, errors)
  local furthest -- the polled message with the highest rank
  for _, message in ipairs(log.messages) do
    if message.first_poll and (not furthest or message.first_rank > furthest.first_rank) then
      furthest = message
    end
  end
  for _, message in ipairs(log.messages) do
    local send = message.send
    if not message.first_poll and send and send.outcome == "ok" then
      errors:add("unseen", send, { key = log.key, value = message })
      if furthest and message.first_rank <= furthest.first_rank then
        errors:add("lost-write", send, {
          key = log.key, value = message, offset = send.result, writer = send,
          ["max-read-offset"] = log.offsets[furthest.first_rank],
          ["max-read"] = furthest.first_poll,
        })
      end
    end
  end
end

local function judge_polled(log, message, errors)
  local poll, send = message.first_poll, message.send
  local err = { key = log.key, value = message, offset = message.offsets[1], writer = send,
    reader = poll }
  if not send then
    errors:add("never-sent", poll, err)
  elseif send.outcome == "fail" then
    errors:add("G1a", poll, err)
  end
  if send and poll.complete_index < send.invoke_index then
    errors:add(poll.process == send.process and "G1c-process" or "G1c-realtime", poll, err)
  end
end

--- Finds these errors in the result of sim.checkers.kafka.versions.
function messages.judge(found, errors)
  for _, log in ipairs(found.logs) do
    if log.named_by and not log.was_polled then
      errors:add("empty-key", log.named_by, { key = log.key, reader = log.named_by })
    end
    judge_unpolled(log, errors)
    for _, message in ipairs(log.messages) do
      if message.first_poll then
        judge_polled(log, message, errors)
      end
      if #message.offsets > 1 then
        table.sort(message.offsets)
        errors:add("duplicate", message.send or message.first_poll, { key = log.key,
          value = message, offsets = message.offsets, writer = message.send }, #message.offsets)
      end
    end
    for _, offset in ipairs(log.offsets) do
      local there = log.at[offset]
      if #there > 1 then
        errors:add("inconsistent-offsets", there[1].first_poll or there[1].send,
          { key = log.key, offset = offset, values = there }, #there)
      end
    end
  end
end

return messages
