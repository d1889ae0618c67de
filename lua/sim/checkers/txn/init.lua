--- Checks whether transactions kept the consistency models that were asked for.
--
-- The checker follows Elle (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from
-- Experimental Observations", VLDB 2020). Reads show which versions each key went through. The
-- versions show which transaction comes before which. A cycle among these dependencies is an
-- anomaly, and each consistency model forbids some anomalies.
--
-- It takes about 0.05 ms a transaction, and 0.1 ms if most of them are wrong.
-- @module sim.checkers.txn

local cycles = require "sim.checkers.txn.cycles"
local dependencies = require "sim.checkers.txn.dependencies"
local explain = require "sim.checkers.txn.explain"
local lists = require "sim.base.lists"
local models = require "sim.checkers.txn.models"
local overlooked = require "sim.checkers.txn.overlooked"
local refutations = require "sim.checkers.refutations"
local sorted = require "hearsay.sorted"
local transactions = require "sim.checkers.txn.transactions"
local value = require "sim.base.value"
local versions = require "sim.checkers.txn.versions"
local views = require "sim.checkers.txn.views"
local witness_of = require "sim.checkers.txn.witness"

local txn = {}

local EMPTY = "empty-transaction-graph" -- nothing depends on anything: too little to judge
local DEFAULT = { "strict-serializable" }
local LISTED = 8 -- reads of unwritten values in the results

-- Returns which order of the clients matters. Each model that forbids something in the order of a
-- process, or in real time, forbids G0 in that order too.
local function seen_by(forbidden)
  return forbidden["G0-realtime"] and "realtime" or forbidden["G0-process"] and "process" or nil
end

local function describe_unwritten(book)
  return lists.map(book.unwritten, function(read)
    local version, op = read.version, read.txn.op
    return { key = book.key_name[book.key_of[version]], value = book.value_of[version],
      node = op.node, time = op.complete_us * 1000 }
  end, LISTED)
end

-- Returns the book of a history with its anomalies, and whether anything depends on anything.
local function examine(history, forbidden, is_list)
  local book = transactions.collect(history, is_list)
  versions.read(book)
  book.seen_by = seen_by(forbidden)
  local graph, is_related = dependencies.build(book)
  if forbidden["non-monotonic-view"] and not forbidden["G-single"] then
    views.find(book)
  end
  local is_causal = forbidden["G-causal"] and not forbidden["G-single-process"]
  for _, case in ipairs(cycles.find(graph, book.seen_by, is_causal)) do
    book:found(case.name, case)
  end
  return book, is_related
end

--- Judges a history. The first case of each anomaly has a `witness`, see sim.checkers.txn.witness.
-- @tparam {operation,...} history "txn", see sim.checkers.txn.transactions
-- @tparam[opt] table options `consistency_models`: names, default strict-serializable
-- @tparam boolean is_list whether the keys are lists and not registers
-- @treturn table the result, with Elle's keys: anomaly-types, the forbidden anomalies that it
--   found; beyond-elle, those that Elle does not look for, which leave the verdict alone;
--   nothing-to-judge, whether nothing depends on anything; anomalies, up to eight cases of each,
--   see sim.checkers.txn.explain; not, the weakest models that cannot hold (even if nobody asked
--   for them), and also-not, the others. Besides: anomaly-counts; consistency-models, those asked
--   for; ok-count, fail-count, info-count; unwritten-count and unwritten, reads of values that
--   nobody wrote. As in Maelstrom, those make the verdict unknown for lists, and do not change it
--   for registers. Without any dependency it is unknown for lists and false for registers. If
--   a reply has a key of the wrong type, the verdict is unknown and the only other key is `error`.
--   Registers without an anomaly may have dropped-writes, interleaved-writes and unread-writes,
--   see sim.checkers.txn.overlooked
function txn.check(history, options, is_list)
  local wrong = transactions.wrong_key(history)
  if wrong then
    return { ["valid?"] = "unknown", error = wrong }
  end
  local asked = options and options.consistency_models or DEFAULT
  local forbidden = models.forbidden(asked)
  local book, is_related = examine(history, forbidden, is_list)
  if not is_related then
    book.counts[EMPTY], book.cases[EMPTY] = 1, {}
  end

  local types, beyond, anomalies, counts = value.array({}), value.array({}), {}, {}
  for _, name in ipairs(sorted.keys(book.cases)) do
    if forbidden[name] or name == EMPTY then
      table.insert(models.beyond_elle[name] and beyond or types, name)
      counts[name], anomalies[name] = book.counts[name], value.array({})
      for i, case in ipairs(book.cases[name]) do
        anomalies[name][i] = explain.case(book, name, case)
      end
      local first = anomalies[name][1]
      if first then
        first.witness = witness_of(book, book.cases[name][1], first, function(part)
          return examine(part, forbidden, is_list).cases[name] ~= nil
        end)
      end
    end
  end
  local valid = types[1] == nil
  if is_list and (types[1] == EMPTY and not types[2] or book.unwritten[1]) then
    valid = "unknown"
  end
  local ruled_out, also_ruled_out = models.ruled_out(sorted.keys(book.cases))
  local may_miss = not is_list and (not types[1] or types[1] == EMPTY and not types[2])
  local result = {
    ["valid?"] = valid,
    ["dropped-writes"] = may_miss and overlooked.dropped(book, book.seen_by == "realtime") or nil,
    ["interleaved-writes"] = may_miss and forbidden.G0 and overlooked.interleaved(book) or nil,
    ["unread-writes"] = may_miss and overlooked.unread(book) or nil,
    ["anomaly-types"] = types,
    ["beyond-elle"] = beyond,
    ["nothing-to-judge"] = not is_related,
    ["anomaly-counts"] = counts,
    anomalies = anomalies,
    ["not"] = value.array(ruled_out),
    ["also-not"] = value.array(also_ruled_out),
    ["consistency-models"] = value.array({ table.unpack(asked) }),
    ["ok-count"] = book.outcomes.ok,
    ["fail-count"] = book.outcomes.fail,
    ["info-count"] = book.outcomes.info,
    ["unwritten-count"] = #book.unwritten,
    unwritten = describe_unwritten(book),
  }
  return refutations.note(result, is_related and valid == false)
end

return txn
