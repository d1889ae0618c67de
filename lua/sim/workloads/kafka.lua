--- Workload kafka: logs by key. A node gives each message an offset in its log. A poll returns the
-- messages from an offset on, in order.
--
-- A client is assigned to some logs. It sends messages, polls its logs, commits the highest offsets
-- that it was shown, and is assigned to other logs. It knows its position in each log itself: an
-- assign asks for the committed offsets, but only the checker uses them. In a log that is new to
-- the client it begins at 0, as Maelstrom's client does.
-- @module sim.workloads.kafka

local behind = require "sim.checkers.kafka.behind"
local commits = require "sim.checkers.kafka.commits"
local errors = require "hearsay.errors"
local events = require "sim.workloads.kafka_events"
local examples = require "sim.base.examples"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local json = require "hearsay.json"
local key_pool = require "sim.workloads.key_pool"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local search = require "sim.workloads.kafka_search"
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
      message = "list_committed_offsets",
      is_local = function(op) return op.value.seek_to_beginning end,
    },
    crash = {},
  },
  replies = { commit_offsets = {}, list_committed_offsets = { offsets = offsets } },
  styles = search.styles, before_final = search.list_commits,
  check = function(...) return require("sim.checkers.kafka").check(...) end,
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

-- A key that has a message, or any key.
local function key_in_use(history)
  for at = #history, 1, -1 do
    if history[at].f == "send" and history[at].outcome == "ok" then
      return history[at].value.key
    end
  end
  return "0"
end

-- Without a log to poll, a client would commit nothing.
function kafka.operations.poll.probe(history)
  return { { f = "poll", process = { positions = { [key_in_use(history)] = 0 } } } }
end

-- The last assigns of a history seek to the beginning, and send no request.
function kafka.operations.assign.probe(history)
  return { { f = "assign", value = { keys = json.array({ key_in_use(history) }) } } }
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

local function entries_of(op)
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

kafka.contents = { noun = "offset", operations = poll_all, shown = entries_of }

-- The load, as in Maelstrom ---------------------------------------------------

local ASSIGN = 64 -- operations for each assign, on average
local CATCH_UP = 3 -- assigns for each one that adds such keys
local CRASH_US = 30e6 -- between crashes of one client, on average
local POLL = 0.2 -- seconds between final polls, on average

local highest_offsets = behind.highest_offsets

--- Half of the operations are sends and half are polls, see sim.workloads.key_pool. One in 64 is an
-- assign of the key that would have been next. A third of the assigns add all keys with unpolled
-- messages. Each client crashes every 30 s on average, and restarts without logs.
function kafka.generator(opts, random)
  local draw = key_pool.new(opts, random)
  local sent, polled = {}, {} -- the highest offsets of keys with unpolled messages
  local next_crash_us = 0
  local key, message = draw()

  local function assign()
    local keys = json.array({ tostring(key) })
    if next(sent) and random:upto(CATCH_UP) == 1 then
      for _, unseen_key in ipairs(sorted.keys(sent, lists.by_number)) do
        if unseen_key ~= keys[1] then
          keys[#keys + 1] = unseen_key
        end
      end
    end
    return "assign", { keys = keys }
  end

  local function generate(_, time_us)
    if time_us >= next_crash_us then
      next_crash_us = time_us + random:unit() * 2 * CRASH_US / opts.concurrency
      return "crash"
    elseif random:upto(ASSIGN) == 1 then
      return assign()
    end
    local f = message and "send" or "poll"
    local value = message and { key = tostring(key), msg = message } or nil
    key, message = draw()
    return f, value
  end

  return generate, function(op)
    local mine = op.f == "send" and sent or polled
    for of_key, offset in pairs(highest_offsets(op)) do
      mine[of_key] = math.max(mine[of_key] or offset, offset)
      if polled[of_key] and polled[of_key] >= (sent[of_key] or polled[of_key]) then
        sent[of_key], polled[of_key] = nil, nil
      end
    end
  end
end

--- In the end each client restarts, is assigned to all keys from the beginning, and polls every
-- 0.2 s on average, until it has seen the highest offset of each key that the load showed.
function kafka.final(_, history, random)
  local last = {}
  for _, op in ipairs(history) do
    for key, offset in pairs(highest_offsets(op)) do
      last[key] = math.max(last[key] or offset, offset)
    end
  end
  local keys = json.array(sorted.keys(last, lists.by_number))
  local steps, missing = {}, {} -- by worker; missing: the last offsets that it has not seen yet

  local function generate(worker)
    local index = worker.index
    local step = (steps[index] or 0) + 1
    steps[index] = step
    if #keys == 0 then
      return nil
    elseif step == 1 then
      missing[index] = {}
      for key, offset in pairs(last) do
        missing[index][key] = offset
      end
      return "crash"
    elseif step == 2 then
      return "assign", { keys = keys, seek_to_beginning = true }
    elseif step == 3 then
      return "poll"
    elseif next(missing[index]) then
      return "poll", nil, random:unit() * 2 * POLL
    end
  end

  return generate, function(op)
    local mine = missing[op.worker]
    for key, offset in pairs(op.f == "poll" and highest_offsets(op) or {}) do
      mine[key] = mine[key] and mine[key] > offset and mine[key] or nil
    end
  end
end

-- Words -----------------------------------------------------------------------

local EXAMPLES = 3 -- of each kind of error
local NAMED = 8 -- messages that are named in one sentence

-- "the poll of process 3 at n1 at 1.250 s"
local function operation(op)
  return ("the %s of process %d at %s at %s"):format(
    kafka.operations[op.f].message or op.f, op.process, op.node, format.seconds(op.time))
end

-- Placeholders for sentences. Any other {name} stands for that field of the error.
local phrases = {}

function phrases.key(err)
  return "key " .. format.short(err.key)
end

function phrases.message(err)
  return ("message %s of key %s"):format(format.short(err.value), format.short(err.key))
end

-- "process 3 at n1 polled message 7 at 1.250 s and then, at 1.300 s, message 9"
function phrases.sequence(err)
  local before, after = err.ops[1], err.ops[2]
  local first, second = format.short(err.values[1]), format.short(err.values[2])
  if not after then
    return ("%s shows message %s and then %s"):format(operation(before), first, second)
  end
  return ("process %d at %s %s message %s at %s and then, at %s, message %s"):format(after.process,
    after.node, after.f == "poll" and "polled" or "sent", first, format.seconds(before.time),
    format.seconds(after.time), second)
end

function phrases.back(err)
  return err.delta == 0 and "the same again"
    or ("which is %s before it"):format(format.count(-err.delta, "message"))
end

function phrases.highest(err)
  return err.committed and "the highest that had been committed is " .. err.committed
    or "nothing had been committed, and list_committed_offsets must leave such keys out"
end

function phrases.earlier(err)
  return operation(err.ops[1])
end

function phrases.later(err)
  return operation(err.ops[2])
end

local function say(sentence, err)
  return sentence:gsub("{([%l-]+)}", function(name)
    local v = err[name]
    if phrases[name] then
      return phrases[name](err)
    elseif type(v) == "table" then
      return v.f and operation(v) or format.list(v, NAMED)
    end
    return tostring(v or "none")
  end) .. "."
end

local BACK, SKIP = "{key}: {sequence}, {back}", "{key}: {sequence}, skipping {skipped}"
local EARLY = "{message}: shown by {reader}, before {writer} began"

-- The kinds of errors, the worst first: name, noun, plural, label of the examples, and a
-- sentence.
local kinds = {
  { "lost-write", "message lost", "messages lost", "Lost", "{message}: {writer} got offset "
    .. "{offset}; no poll shows it, though {max-read} shows offset {max-read-offset}" },
  { "unseen", "message never polled", "messages never polled", "Never polled" },
  { "duplicate", "message at several offsets", "messages at several offsets", "Duplicate",
    "{message} is at offsets {offsets}" },
  { "inconsistent-offsets", "offset with several messages", "offsets with several messages",
    "Inconsistent", "offset {offset} of {key} holds the different messages {values}" },
  { "G1a", "message polled whose send failed", "messages polled whose sends failed", "Aborted read",
    "{message}: {writer} failed, and yet {reader} shows it" },
  { "G1c-process", "message polled before its own process sent it",
    "messages polled before their own processes sent them", "Too early", EARLY },
  { "G1c-realtime", "message polled before it was sent", "messages polled before they were sent",
    "Too early", EARLY },
  { "poll-skip", "poll that skips messages", "polls that skip messages", "Skipped", SKIP },
  { "int-poll-skip", "gap within polls", "gaps within polls", "Gap", SKIP },
  { "nonmonotonic-poll", "poll that goes back", "polls that go back", "Out of order", BACK },
  { "int-nonmonotonic-poll", "backward step within a poll", "backward steps within polls",
    "Out of order", BACK },
  { "nonmonotonic-send", "send that goes back", "sends that go back", "Out of order", BACK },
}

-- The same for defects that leave Maelstrom's verdict valid.
local overlooked = {
  { "late-poll-skip", "poll skips messages", "polls skip messages", "Skipped", SKIP },
  { "committed-above", "committed offset is too high", "committed offsets are too high",
    "Committed", "{key}: {op} lists offset {offset}; {highest}" },
  { "committed-backwards", "committed offset goes back", "committed offsets go back", "Committed",
    "{key}: {earlier} lists offset {before}, and {later} lists {offset}" },
}

local NEVER_SENT = "{message}: shown at offset {offset} by {reader}"
local EMPTY_KEY = "{key}: {reader} names it, and no poll ever shows a message of it. Leave such "
  .. "keys out: Jepsen's checker fails on them"

local function explain(found, page, label, sentence, severity)
  examples(page, label, found.errs, function(err) return say(sentence, err) end, EXAMPLES, severity)
end

local function explain_unseen(unseen, page, label)
  local keys = sorted.keys(unseen.messages)
  for i = 1, math.min(EXAMPLES, #keys) do
    local messages = unseen.messages[keys[i]]
    local text = ("%s %s of key %s%s"):format(messages[2] and "messages" or "message",
      format.list(messages, NAMED), format.short(keys[i]),
      i == EXAMPLES and #keys > i and "; .." or ".")
    page:row(i == 1 and label or "", text, nil, nil,
      i == 1 and events.of_unseen(frozen.original(page.run.history), keys[i], messages[1]) or nil)
  end
end

local function explain_shared_offsets(found, page, label, sentence)
  for i, err in ipairs({ table.unpack(found.errs, 1, EXAMPLES) }) do
    page:row(i == 1 and label or "", say(sentence, err), nil, err, i == 1 and
      events.of_shared_offset(frozen.original(page.run.history), err.key, err.values, err.offset)
      or nil)
  end
end

-- The kinds of errors whose first example comes with a timeline.
local WITH_EVENTS = { unseen = explain_unseen, ["inconsistent-offsets"] = explain_shared_offsets }

-- The errors of a kind, without those that only follow from a duplicate or from inconsistent
-- offsets; nil if none is left.
local function errors_of(result, name)
  local found = result[name]
  local derived = found
    and (found["from-duplicate-count"] or 0) + (found["from-wrong-offsets-count"] or 0)
  if not found or derived == 0 then
    return found
  elseif derived == found.count then
    return nil
  end
  return { count = found.count - derived, errs = lists.filter(found.errs, function(err)
    return not err["from-duplicate"] and not err["from-wrong-offsets"]
  end) }
end

local function count_errors(result, wrong)
  for _, kind in ipairs(kinds) do
    local found = errors_of(result, kind[1])
    wrong[#wrong + 1] = found and format.count(found.count, kind[2], kind[3]) or nil
  end
end

-- Final assigns always succeed, so Maelstrom does not notice a node that never lists its offsets.
local function note_lists(page)
  local asked = lists.filter(frozen.original(page.run.history), commits.is_list)
  local failed = lists.filter(asked, function(op) return op.error end)
  if failed[1] and #failed == #asked and not page.run.faults[1] then
    page:row("Not checked", ("no list_committed_offsets succeeded; the first got %s at %s."):format(
      failed[1].error.name, failed[1].node), "warning",
      { op = { process = failed[1].process, time = failed[1].invoke_us * 1000 } })
  end
end

local EXCUSES = {
  ["out of time"] = {
    cause = "the final polls ran out of time while they still showed new messages",
    advice = "Return more messages in a poll, or answer sooner" },
  ["refused commit"] = {
    cause = "a commit failed, and Maelstrom's client then throws away the messages that it has "
      .. "just polled",
    advice = "Answer commit_offsets without an error" },
}

kafka.words = {
  good = function(result)
    return format.count(result["acknowledged-count"], "message")
      .. " acknowledged, and every one polled: none lost, none twice, all in order"
  end,
  unknown = function(result)
    if result["unrecorded-poll-count"] then
      return ("cannot tell whether messages were lost, since the history lacks the results of %s. "
        .. "Put the run's history.txt beside it"):format(
        format.count(result["unrecorded-poll-count"], "poll"))
    end
    return result["empty-key"] and "polls name keys without messages, on which Jepsen's checker "
      .. "fails; leave such keys out of poll_ok" or "no message was both acknowledged and polled"
  end,
  bad = count_errors,
  -- If two messages share an offset, polls show only one of them, and the other counts as lost.
  direct_case = function(result)
    local shared = errors_of(result, "inconsistent-offsets")
    return shared and shared.errs[1]
  end,
  known = function(result, wrong)
    count_errors(result, wrong)
    wrong[#wrong + 1] = result["never-sent"] and format.count(result["never-sent"].count,
      "message polled that nobody sent", "messages polled that nobody sent") or nil
  end,
  explain = function(result, page)
    for _, kind in ipairs(kinds) do
      local found = errors_of(result, kind[1])
      if found then
        (WITH_EVENTS[kind[1]] or explain)(found, page, kind[4], kind[5])
      end
    end
    local excuse = EXCUSES[result.excuse]
    if excuse then
      page:row("Cause", table.concat({ excuse.cause, excuse.advice }, ". ") .. ".")
    end
    if result["never-sent"] then
      explain(result["never-sent"], page, "Never sent", NEVER_SENT)
    end
  end,
  note = function(result, page)
    note_lists(page)
    if result["empty-key"] then
      explain(result["empty-key"], page, "Empty keys", EMPTY_KEY, "warning")
    end
    local lag = result["realtime-lag"]
    if lag then
      page:row("Lag of polls", ("median %s ms, p99 %s ms, max %s ms"):format(
        format.milliseconds(lag["0.5"]), format.milliseconds(lag["0.99"]),
        format.milliseconds(lag["1"])))
    end
  end,
}

function kafka.has_too_little(result)
  return not result["bad-error-types"][1]
end

function kafka.excuse(result)
  return result.excuse and EXCUSES[result.excuse].cause
end

-- A slow final poll alone leaves messages unseen, so the shrinker keeps to any other error.
function kafka.symptoms(result)
  local all = result["bad-error-types"]
  if all[2] and lists.contains(result["info-txn-causes"], "timeout") then
    return lists.filter(all, function(kind) return kind ~= "unseen" end)
  end
  return all
end

function kafka.defects(result, proof)
  for _, kind in ipairs(overlooked) do
    local found = errors_of(result, kind[1])
    if found then
      proof:defect(kind[1], format.count(found.count, kind[2], kind[3]))
      explain(found, proof, kind[4], kind[5])
    end
  end
  local history = frozen.original(proof.run.history)
  local lost = commits.lost(history, proof.run.faults)
  if lost[1] then
    proof:defect("lost commits", format.count(#lost, "reply lacks", "replies lack")
      .. " a committed offset")
    examples(proof, "Committed", lost, commits.describe, EXAMPLES)
  end
  local cases = not result["bad-error-types"][1] and behind.find(history) or {}
  if cases[1] then
    proof:defect("hidden messages", ("the final polls at %s never reach the end of a log"):format(
      cases[2] and format.count(#cases, "node") or cases[1].op.node))
    examples(proof, "Final polls", cases, function(case)
      return ("key %s has offset %d, but until %s the polls at %s show %s."):format(
        format.short(case.key), case.offset, format.seconds(case.op.time), case.op.node,
        case.reached and "nothing after " .. case.reached or "nothing of it")
    end, EXAMPLES)
  end
end

return kafka
