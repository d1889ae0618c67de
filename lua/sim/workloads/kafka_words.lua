--- The sentences for workload kafka, see sim.show.words.
-- @module sim.workloads.kafka_words

local examples = require "sim.show.examples"
local format = require "sim.show.format"
local sorted = require "hearsay.sorted"

local EXAMPLES = 3 -- of each kind of error
local NAMED = 8 -- messages that are named in one sentence

-- "the poll of process 3 at n1 at 1.250 s"
local function operation(op)
  return ("the %s of process %d at %s at %s"):format(op.f, op.process, op.node,
    format.seconds(op.time))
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
    or "nothing had been committed"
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

local BACK, SKIP = "{key}: {sequence}, {back}", "{key}: {sequence}, past {skipped}"
local EARLY = "{message}: shown by {reader}, before {writer} began"

-- The kinds of errors, the worst first: name, noun, plural, label of the examples, and a
-- sentence.
local kinds = {
  { "lost-write", "message lost", "messages lost", "Lost", "{message}: {writer} got offset "
    .. "{offset}; no poll shows it, though {max-read} shows offset {max-read-offset}" },
  { "unseen", "message never polled", "messages never polled", "Never polled" },
  { "duplicate", "message at several offsets", "messages at several offsets", "Twice",
    "{message} is at offsets {offsets}" },
  { "inconsistent-offsets", "offset with several messages", "offsets with several messages",
    "Inconsistent", "offset {offset} of {key} has messages {values}" },
  { "G1a", "message polled whose send failed", "messages polled whose sends failed", "Aborted read",
    "{message}: {writer} failed, and yet {reader} shows it" },
  { "G1c-process", "message polled before its own process sent it",
    "messages polled before their own processes sent them", "Too early", EARLY },
  { "G1c-realtime", "message polled before it was sent", "messages polled before they were sent",
    "Too early", EARLY },
  { "poll-skip", "poll that skips messages", "polls that skip messages", "Skipped", SKIP },
  { "int-poll-skip", "gap within polls", "gaps within polls", "Gap", SKIP },
  { "nonmonotonic-poll", "poll that goes back", "polls that go back", "Back", BACK },
  { "int-nonmonotonic-poll", "step back within polls", "steps back within polls", "Back in a poll",
    BACK },
  { "nonmonotonic-send", "send that goes back", "sends that go back", "Back in sends", BACK },
}

-- The same for warnings, which leave a run valid: name, label and sentence.
local odd = {
  { "empty-key", "Empty keys", "{key}: {reader} names it, and no poll ever shows a message of it. "
    .. "Leave such keys out: Maelstrom's checker fails on them" },
  { "never-sent", "Never sent", "{message}: shown at offset {offset} by {reader}" },
  { "late-poll-skip", "Skipped", SKIP },
  { "committed-above", "Committed", "{key}: {op} lists offset {offset}; {highest}" },
  { "committed-backwards", "Committed",
    "{key}: {earlier} lists offset {before}, and {later} lists {offset}" },
}

local function explain(errors, page, label, sentence, color)
  examples(page, label, errors.errs, function(err) return say(sentence, err) end, EXAMPLES, color)
end

local function explain_unseen(unseen, page, label)
  local keys = sorted.keys(unseen.messages)
  for i = 1, math.min(EXAMPLES, #keys) do
    page:row(i == 1 and label or "", ("key %s: %s%s"):format(format.short(keys[i]),
      format.list(unseen.messages[keys[i]], NAMED), i == EXAMPLES and #keys > i and "; .." or "."))
  end
end

return {
  good = function(result)
    return format.count(result["acknowledged-count"], "message")
      .. " acknowledged, and every one polled: none lost, none twice, all in order"
  end,
  unknown = "no message was both acknowledged and polled, or Maelstrom's checker fails",
  bad = function(result, wrong)
    for _, kind in ipairs(kinds) do
      local errors = result[kind[1]]
      wrong[#wrong + 1] = errors and format.count(errors.count, kind[2], kind[3]) or nil
    end
  end,
  explain = function(result, page)
    for _, kind in ipairs(kinds) do
      local errors = result[kind[1]]
      if errors then
        (kind[5] and explain or explain_unseen)(errors, page, kind[4], kind[5])
      end
    end
  end,
  note = function(result, page)
    for _, kind in ipairs(odd) do
      if result[kind[1]] then
        explain(result[kind[1]], page, kind[2], kind[3], "yellow")
      end
    end
    local lag = result["realtime-lag"]
    if lag then
      page:row("Lag of polls", ("median %s ms, 99%% %s ms, most %s ms"):format(
        format.milliseconds(lag["0.5"]), format.milliseconds(lag["0.99"]),
        format.milliseconds(lag["1"])))
    end
  end,
}
