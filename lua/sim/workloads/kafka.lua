--- Workload kafka: logs by key. A node gives each message an offset in its log. A poll returns the
-- messages from an offset on, in order.
--
-- A client is assigned to some logs. It sends messages, polls its logs, commits the highest offsets
-- that it was shown, and is assigned to other logs. It knows its position in each log itself: an
-- assign asks for the committed offsets, but only the checker uses them. In a log that is new to
-- the client it begins at 0, as Maelstrom's client does.
-- @module sim.workloads.kafka

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local kafka_load = require "sim.workloads.kafka_load"
local schema = require "sim.schema"
local sorted = require "hearsay.sorted"

local any, integer = schema.any, schema.integer
local offsets = schema.map(integer)

local kafka = {
  operations = {
    send = {
      value = schema.object({ key = schema.text, msg = any }),
      reply = { offset = integer },
    },
    poll = { reply = { msgs = schema.map(schema.list(schema.tuple(integer, any))) } },
    assign = {
      value = schema.object({ keys = schema.list(schema.text) }, { seek_to_beginning = any }),
      result = schema.either(schema.exactly(true), offsets, "offsets by key, or true"),
      is_read = true,
    },
    crash = {},
  },
  replies = { commit_offsets = {}, list_committed_offsets = { offsets = offsets } },
  generator = kafka_load.generator,
  final = kafka_load.final,
  check = require("sim.checkers.kafka").check,
  words = require "sim.workloads.kafka_words",
}

-- The client's position in each log is `process.positions`: the offset that it asks for next. As in
-- Jepsen, it moves forward before the commit. If the node refuses the commit, the poll fails and
-- the client skips its messages.
function kafka.operations.poll.perform(op, ask, done, process)
  local positions = process.positions or {}
  process.positions = positions
  ask({ type = "poll", offsets = positions }, function(reply, err)
    if not reply then
      return done(nil, err)
    end
    local highest = {}
    for key, shown in pairs(reply.msgs) do
      for i = 1, #shown do
        highest[key] = math.max(highest[key] or 0, shown[i][1])
      end
      positions[key] = math.max(positions[key] or 0, shown[1] and highest[key] + 1 or 0)
    end
    if not next(highest) then
      return done(reply.msgs)
    end
    op.commit = highest
    ask({ type = "commit_offsets", offsets = highest }, function(committed, refusal)
      done(committed and reply.msgs, refusal)
    end)
  end)
end

function kafka.operations.assign.perform(op, ask, done, process)
  local keys, is_from_start = op.value.keys, op.value.seek_to_beginning
  local function finish(listed)
    local before = process.positions or {}
    process.positions = {}
    for _, key in ipairs(keys) do
      process.positions[key] = not is_from_start and before[key] or 0
    end
    done(listed)
  end
  if is_from_start then
    return finish(true)
  end
  ask({ type = "list_committed_offsets", keys = keys }, function(reply, err)
    if not reply then
      return done(nil, err)
    end
    finish(reply.offsets)
  end)
end

-- The client gives up, and another one takes its place.
function kafka.operations.crash.perform(op, _, done)
  op.planned = true
  done(nil, errors.new("crash", "the workload crashed this client on purpose"))
end

-- Polls of all logs that the history names, from their beginning until nothing more is shown.
local function poll_all(history)
  local keys, highest, polls = json.array({}), {}, 0 -- highest: by key, the last offset
  for _, op in ipairs(history) do
    if op.f == "send" and not highest[op.value.key] then
      keys[#keys + 1], highest[op.value.key] = op.value.key, -1
    end
  end
  return function(last)
    if not last then
      return keys[1] and "assign", { keys = keys, seek_to_beginning = true }
    end
    local has_news = last.f == "assign"
    for key, list in pairs(last.f == "poll" and last.result or {}) do
      for _, pair in ipairs(list) do
        has_news = has_news or pair[1] > (highest[key] or -1)
        highest[key] = math.max(highest[key] or -1, pair[1])
      end
    end
    polls = polls + 1
    return has_news and polls <= #history + 1 and "poll" or nil
  end
end

local function shown(op)
  local pairs_shown = {}
  if op.f == "poll" then
    for _, key in ipairs(sorted.keys(op.result)) do
      for _, entry in ipairs(op.result[key]) do
        pairs_shown[#pairs_shown + 1] = { json.array({ key, entry[1] }), entry[2] }
      end
    end
  end
  return pairs_shown
end

kafka.contents = { noun = "offset", operations = poll_all, shown = shown }

return kafka
