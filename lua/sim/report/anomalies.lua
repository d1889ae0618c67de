--- Lists the anomalies of a run, each with the operations that prove it.
-- @module sim.report.anomalies

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local loss_timeline = require "sim.diagnosis.loss_timeline"
local losses = require "sim.diagnosis.losses"
local sorted = require "hearsay.sorted"
local texts = require "sim.report.texts"
local value = require "sim.base.value"
local verdicts = require "sim.show.verdict"
local witness = require "sim.diagnosis.witness"

local anomalies = {}

local PROOFS = 12 -- operations of a case, unless it lists its witness

-- The role of an operation in a case, by the key under which the checker names it. The page marks
-- the `wrong` ones; the others explain why they are wrong.
local ROLES = {
  known = { "confirms the value" },
  ["last-present"] = { "last read with the value" },
  ["last-absent"] = { "misses the value", wrong = true },
  read = { "returns the value more than once", wrong = true },
  writer = { "writes the value" },
  reader = { "returns the value", wrong = true },
  ["max-read"] = { "reads past the value" },
  ["given-by"] = { "source of the value" },
  ["overwritten-by"] = { "overwrites the value" },
  ["refused-by"] = { "failed write of the value" },
  op = { "wrong result", wrong = true },
  ops = {},
}

-- Adds the operations of a case to `found`: the place of each to its role. Transactions of a list
-- get the names T1, T2, .. as in the explanation. In other lists the last operation contradicts the
-- rest.
local function collect(case, find, found, role)
  if type(case) ~= "table" then
    return
  end
  local place = find(case)
  if place then
    found[place] = found[place] or role or {}
  elseif value.is_array(case) then
    for i, element in ipairs(case) do
      local is_txn = type(element) == "table" and element.f == "txn"
      local is_end = role == ROLES.ops and i == #case
      collect(element, find, found, is_txn and { "T" .. i } or is_end and { wrong = true } or role)
    end
  else
    for _, key in ipairs(sorted.keys(case)) do
      collect(case[key], find, found, ROLES[key] or role)
    end
  end
end

local function proofs(history, case, find)
  local found = {}
  collect(case, find, found)
  return lists.map(witness.places(case, find), function(place)
    local role, given, answered = found[place], texts.of(history[place], case.key)
    return { op = place - 1, given = given, answered = answered, role = role[1],
      wrong = role.wrong }
  end, not (type(case) == "table" and case.witness) and PROOFS or nil)
end

-- The messages of a lost value, as the events of a story.
local function way_of(run, case)
  local messages = loss_timeline.is_lost_value(case) and losses.messages(run, case)
  return messages and lists.map(messages, function(message)
    return { time = message.sent_us * 1000, kind = "message", node = message.src,
      text = ("%s sends it to %s"):format(message.src, message.dest),
      arrows = { { src = message.src, dest = message.dest, kind = message.kind,
        sent = message.sent_us * 1000, drop = message.drop and message.drop.reason,
        received = message.received_us and message.received_us * 1000 } } }
  end) or nil
end

--- Lists what went wrong, in the words of the screen.
-- @tparam table run see sim.run.runner
-- @treturn table list of cases: `label` ("" to continue under the previous label), `texts`, and
--   `proofs`, a list of `op` (place in the history, from 0), `given`, `answered`, and perhaps
--   `role` and `wrong`. `stale`: the `node` and `time_us` of an old answer of seq-kv. `way`: the
--   messages of a lost value, see sim.Event
function anomalies.list(run)
  local cases, find, last = json.array({}), witness.finder(run.history), nil
  for _, row in ipairs(verdicts.of(run).rows) do
    if row.severity ~= "figure" and row.severity ~= "limit" then -- the page has them elsewhere
      if row.case == nil or row.case ~= last then
        cases[#cases + 1] = { label = row.label, texts = json.array({}),
          proofs = proofs(run.history, row.case, find),
          way = way_of(run, row.case),
          stale = type(row.case) == "table" and row.case.stale or nil }
      end
      last = row.case
      table.insert(cases[#cases].texts, row.text)
    end
  end
  return cases
end

return anomalies
