--- Finds the operations behind an error of the workload kafka, and words them as a short timeline.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local value = require "sim.base.value"

local events = {}

---@param history sim.Operation[]
---@param key string
---@param message any
---@return sim.Operation?
local function send_of(history, key, message)
  return lists.find(history, function(op)
    return op.f == "send" and op.value.key == key and value.key(op.value.msg) == value.key(message)
  end)
end

---@param send sim.Operation
---@return sim.RowEvent
local function send_event(send)
  local message = format.short(send.value.msg)
  if send.outcome == "ok" then
    return { time_us = send.complete_us,
      text = ("%s acknowledges message %s with offset %d"):format(send.node, message, send.result) }
  end
  return { time_us = send.invoke_us,
    text = ("a client sends message %s to %s, and gets no offset"):format(message, send.node) }
end

-- Returns a client's position in a log after an operation, or nil if it does not poll that log. The
-- history has no positions, so this repeats what the client in sim.workloads.kafka does.
---@param op sim.Operation
---@param key string
---@param position integer?
---@return integer?
local function position_after(op, key, position)
  if op.f == "assign" and op.outcome == "ok" then
    return lists.contains(op.value.keys, key)
      and (not op.value.seek_to_beginning and position or 0) or nil
  elseif op.f ~= "poll" then
    return position
  end
  local highest = op.commit and op.commit[key]
  local shown = op.outcome == "ok" and op.result[key]
  for _, pair in ipairs(shown or {}) do
    highest = math.max(highest or 0, pair[1])
  end
  return (highest or shown) and math.max(position or 0, highest and highest + 1 or 0) or position
end

-- Finds the last poll that began after an acknowledged send, and asked for the send's offset or an
-- earlier offset.
---@param history sim.Operation[]
---@param send sim.Operation
---@return sim.Operation? poll
---@return integer? from
local function last_poll(history, send)
  local key, positions, poll, from = send.value.key, {}, nil, nil
  for _, op in ipairs(history) do
    local position = positions[op.process]
    if op.f == "poll" and op.outcome == "ok" and position and position <= send.result
      and op.invoke_index > send.complete_index then
      poll, from = op, position
    end
    positions[op.process] = position_after(op, key, position)
  end
  return poll, from
end

---@param shown [integer, any][] the offsets and messages that a poll returned
---@param offset integer the offset of the missing message
---@return string
local function describe_reply(shown, offset)
  local other = lists.find(shown, function(pair) return pair[1] == offset end)
  if not shown[1] then
    return "nothing"
  elseif other then
    return ("message %s at offset %d"):format(format.short(other[2]), offset)
  elseif not shown[2] then
    return ("only offset %d"):format(shown[1][1])
  end
  return ("offsets %d to %d, without %d"):format(shown[1][1], shown[#shown][1], offset)
end

--- Returns the send of a message that no poll returned, and the last poll that could have.
---@param history sim.Operation[]
---@param key string
---@param message any
---@return sim.RowEvent[]
function events.of_unseen(history, key, message)
  local send = send_of(history, key, message)
  if not (send and send.outcome == "ok") then
    return {}
  end
  local poll, from = last_poll(history, send)
  return { send_event(send), poll and { time_us = poll.invoke_us,
    text = ("a poll at %s from offset %d returns %s"):format(poll.node, from,
      describe_reply(poll.result[key] or {}, send.result)) } }
end

-- Returns the first poll that shows a message at an offset.
---@param history sim.Operation[]
---@param key string
---@param message any
---@param offset integer
---@return sim.RowEvent?
local function poll_event(history, key, message, offset)
  local poll = lists.find(history, function(op)
    return op.f == "poll" and op.outcome == "ok" and lists.find(op.result[key] or {}, function(pair)
      return pair[1] == offset and value.key(pair[2]) == value.key(message)
    end) ~= nil
  end)
  return poll and { time_us = poll.complete_us,
    text = ("a poll at %s returns message %s at offset %d"):format(poll.node,
      format.short(message), offset) }
end

--- Returns the operations that put two messages at one offset, in the order of time. Each message
--- has its send, and also a poll unless the send was acknowledged with that offset.
---@param history sim.Operation[]
---@param key string
---@param messages any[]
---@param offset integer
---@return sim.RowEvent[]
function events.of_shared_offset(history, key, messages, offset)
  local found = {}
  local function add(event)
    if event then
      local earlier = lists.filter(found, function(one) return one.time_us <= event.time_us end)
      table.insert(found, #earlier + 1, event)
    end
  end
  for _, message in ipairs({ messages[1], messages[2] }) do
    local send = send_of(history, key, message)
    add(send and send_event(send))
    if not (send and send.outcome == "ok" and send.result == offset) then
      add(poll_event(history, key, message, offset))
    end
  end
  return found
end

return events
