--- Checks Kafka-style logs, like Jepsen's workload kafka. Clients must see each acknowledged
-- message once, at its offset, and in order.
--
-- It judges these operations:
--
--   send    value {key, msg}; the result is the offset
--   poll    the result maps keys to arrays of {offset, message}. `commit` maps keys to the offsets
--           that the client tried to commit after the poll
--   assign  value {keys, seek_to_beginning}; without seek_to_beginning the result maps keys to the
--           committed offsets that the node listed
--
-- sim.checkers.kafka.messages, .order and .commits describe the kinds of errors. An error makes the
-- history invalid, unless Maelstrom does not look for it. The verdict is unknown if
-- no message was both acknowledged and polled. It is also unknown if Maelstrom's checker would
-- crash: if a poll shows a message that nobody sent, or a key without any message.
-- @module sim.checkers.kafka

local excuses = require "sim.checkers.kafka.excuses"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local stats = require "sim.base.stats"
local value = require "sim.base.value"

local kafka = {}

local DETAILED = 8 -- errors of a kind that are described, the worst first
local WARNINGS = {
  ["committed-above"] = true, ["committed-backwards"] = true, ["late-poll-skip"] = true,
}
local LISTED = 32 -- unseen messages of a key, and skipped ones, that are named; as in Jepsen

-- Errors by kind, each a list. The results show only the first `listed` elements of a list in an
-- error.
local Errors = {}
Errors.__index = Errors

-- Adds an error. `at` is the operation that shows it, `fields` go into the results, and `weight`
-- ranks it within its kind (default 0).
function Errors:add(kind, at, fields, weight)
  self.by_kind[kind] = self.by_kind[kind] or {}
  local list = self.by_kind[kind]
  list[#list + 1] = { at = at, fields = fields, weight = weight or 0, place = #list }
end

-- Converts a field of an error for the results. A message becomes its value, an operation a summary
-- with times in nanoseconds, and a list its first elements.
local function describe(v)
  if type(v) ~= "table" then
    return v
  elseif v.log then
    return v.value
  elseif v.invoke_us then
    return {
      process = v.process, node = v.node, f = v.f, type = v.outcome or "info",
      index = v.invoke_index, time = v.invoke_us * 1000,
      ["end-time"] = v.complete_us and v.complete_us * 1000,
    }
  end
  return lists.map(v, describe, LISTED)
end

-- Describes the worst errors of a kind. On a tie the earlier one comes first.
local function describe_errors(list)
  table.sort(list, function(a, b)
    if a.weight ~= b.weight then
      return a.weight > b.weight
    elseif a.at ~= b.at then
      return a.at.invoke_index < b.at.invoke_index
    end
    return a.place < b.place
  end)
  local described = value.array({})
  for i = 1, math.min(DETAILED, #list) do
    described[i] = {}
    for name, field in pairs(list[i].fields) do
      described[i][name] = describe(field)
    end
  end
  local derived = lists.filter(list, function(err) return err.fields["from-duplicate"] end)
  local unclear = lists.filter(list, function(err) return err.fields["from-wrong-offsets"] end)
  return { count = #list, errs = described, ["from-duplicate-count"] = derived[1] and #derived,
    ["from-wrong-offsets-count"] = unclear[1] and #unclear }
end

-- Counts and lists unseen messages by key.
local function describe_unseen(list)
  local unseen, named = {}, {}
  for _, err in ipairs(list) do
    local key = err.fields.key
    unseen[key] = (unseen[key] or 0) + 1
    if unseen[key] <= LISTED then
      lists.add(named, key, err.fields.value.value)
    end
  end
  return { count = #list, unseen = unseen, messages = named }
end

-- The names of the errors that left the outcome of a send or poll unknown.
local function info_causes(history)
  local causes = {}
  for _, op in ipairs(history) do
    if (op.f == "send" or op.f == "poll") and op.outcome == "info" then
      causes[op.error and op.error.name or "unknown"] = true
    end
  end
  return value.array(sorted.keys(causes))
end

--- Judges a history.
-- @tparam {operation,...} history in the order of invocation
-- @treturn table the result, with Jepsen's keys: error-types, the kinds of errors;
--   bad-error-types, those that make the history invalid; for each kind its count and the worst
--   eight as errs; info-txn-causes; worst-realtime-lag, in seconds. Also realtime-lag, the
--   distribution of the lags in milliseconds (see sim.checkers.kafka.lag); acknowledged-count,
--   polled-count and key-count; committed-offsets, how many were committed and listed; excuse, see
--   sim.checkers.kafka.excuses
-- @treturn table `lags` of all messages in milliseconds, and `known_us`, when each began to exist
function kafka.check(history)
  local found = require("sim.checkers.kafka.versions").read(history)
  local errors = setmetatable({ by_kind = {}, listed = LISTED }, Errors)
  require("sim.checkers.kafka.messages").judge(found, errors)
  require("sim.checkers.kafka.order").judge(history, found, errors)
  local committed, listed = require("sim.checkers.kafka.commits").judge(history, errors)
  local lags, known_us, worst = require("sim.checkers.kafka.lag").measure(history, found)
  local is_dropped = excuses.drop_test(history)
  local late = lists.filter(errors.by_kind["late-poll-skip"] or {}, function(err)
    return not is_dropped(err.fields)
  end)
  errors.by_kind["late-poll-skip"] = late[1] and late
  local unrecorded = lists.filter(history, function(op) return op.lacks_result end)
  if unrecorded[1] then -- those polls may have shown any message
    errors.by_kind["unseen"], errors.by_kind["lost-write"] = nil, nil
    errors.by_kind["empty-key"] = nil
  end

  local kinds = value.array(sorted.keys(errors.by_kind))
  local bad = lists.filter(kinds, function(kind) return not WARNINGS[kind] end)
  local valid = #bad == 0
  if errors.by_kind["never-sent"] or errors.by_kind["empty-key"]
    or valid and (unrecorded[1] or not found.judged) then
    valid = "unknown"
  end
  local result = {
    ["valid?"] = valid,
    ["error-types"] = kinds,
    ["bad-error-types"] = bad,
    excuse = excuses.find(history, bad, errors.by_kind),
    ["info-txn-causes"] = info_causes(history),
    ["worst-realtime-lag"] = {
      time = worst.poll and worst.poll.invoke_us / 1e6 or 0,
      process = worst.poll and worst.poll.process,
      key = worst.key,
      lag = worst.lag_us / 1e6,
    },
    ["realtime-lag"] = stats.distribution(lags),
    ["acknowledged-count"] = found.acknowledged,
    ["polled-count"] = found.polled,
    ["unrecorded-poll-count"] = unrecorded[1] and #unrecorded,
    ["key-count"] = #found.logs,
    ["committed-offsets"] = { ["commit-count"] = committed, ["list-count"] = listed },
  }
  for kind, list in pairs(errors.by_kind) do
    result[kind] = kind == "unseen" and describe_unseen(list) or describe_errors(list)
  end
  return result, { lags = lags, known_us = known_us }
end

return kafka
