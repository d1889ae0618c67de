--- Anomalies in words: the transactions, what each did, and what is wrong with that.
-- @module sim.checkers.txn.explain

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local value = require "sim.base.value"

local explain = {}

local WIDTH = 300 -- columns that one transaction may take

local function text_of(v)
  local text = value.text(v)
  return text == "null" and "nothing" or text
end

-- A micro-operation: "r 7=3", "w 7=3", "append 7 3".
local function operation(op)
  local sign = op[1] == "append" and " " or "="
  return op[1] .. " " .. value.text(op[2]) .. sign .. text_of(op[3])
end

--- The micro-operations of a transaction in words. The values of reads are known if `is_ok`.
function explain.operations(ops, is_ok)
  local parts = {}
  for i, op in ipairs(ops) do
    local is_known = is_ok or op[1] ~= "r"
    parts[i] = is_known and operation(op) or op[1] .. " " .. value.text(op[2])
  end
  return table.concat(parts, ", ")
end

-- Describes a transaction in one line.
local function describe(name, txn)
  local op = txn.op
  local ended = { fail = ", which failed", ok = "" }
  return format.cut(("%s (process %s on %s, %s%s): %s"):format(name, tostring(op.process),
    tostring(op.node), format.seconds(op.invoke_us * 1000),
    ended[op.outcome or ""] or ", outcome unknown",
    explain.operations(txn.ops, op.outcome == "ok")), WIDTH)
end

-- Names some transactions T1, T2, .. Returns the lines that describe them, and their records for
-- the results, with Jepsen's names.
local function cast(txns)
  local lines, records = value.array({}), value.array({})
  for i, txn in ipairs(txns) do
    local op = txn.op
    lines[i] = describe("T" .. i, txn)
    records[i] = {
      type = op.outcome or "info", f = "txn", value = txn.ops, process = op.process, node = op.node,
      index = op.complete_index, time = op.complete_us and op.complete_us * 1000,
    }
  end
  return lines, records
end

-- Placeholders for sentences: "{value version}" calls phrases.value with the field `version` of a
-- case. A state reads "7 = 3" for a register and "7 up to 3" for a list.
local phrases = {}

function phrases.value(book, version)
  return text_of(book.value_of[version])
end

function phrases.key(book, version)
  return value.text(book.key_name[book.key_of[version]])
end

function phrases.state(book, version)
  local key = phrases.key(book, version)
  if version == book.initial[book.key_of[version]] then
    return key .. " before anything was written to it"
  end
  return key .. (book.is_list and " up to " or " = ") .. phrases.value(book, version)
end

function phrases.values(book, versions)
  local text = format.list(versions, nil, function(version) return phrases.value(book, version) end)
  return book.is_list and "[" .. text .. "]" or text
end

function phrases.operation(_, op)
  return operation(op)
end

function phrases.read(_, op)
  return value.text(op[2]) .. " = " .. text_of(op[3])
end

-- Fills a sentence in. "{name}" is the field `name` of the case.
local function say(sentence, book, case)
  return (sentence:gsub("{(%l+) ?(%l*)}", function(what, name)
    return name == "" and case[what] or phrases[what](book, case[name])
  end))
end

-- Why a transaction comes before another one.
local REGISTERS = {
  wr = "{b} read {state version}, which {a} wrote",
  ww = "{a} wrote {state version}, which {b} read and replaced by {value next}",
  rw = "{a} read {state version}, which {b} read too and replaced by {value next}",
  first = "{a} read {state version}, and {b} wrote {value next}",
}
local LISTS = {
  wr = "{b} read {state version}, which {a} appended",
  ww = "{a} appended {value version} to {key version}, and {b} appended {value next} after it",
  rw = "{a} read {state version}, and {b} appended {value next} after that",
}

-- Finds the versions behind an edge: the one that `from` read or wrote, and for ww and rw the next
-- one, which `to` wrote.
local function versions_between(book, label, from, to)
  for _, version in ipairs(label == "rw" and from.reads or from.writes) do
    for _, next_version in ipairs(label == "wr" and to.reads or book.successors[version] or {}) do
      if label == "wr" and next_version == version then
        return version
      elseif label ~= "wr" and book.writer[next_version] == to.id then
        return version, next_version
      end
    end
  end
end

-- Explains one edge of a cycle. Returns a sentence, and the same as data.
local function explain_step(book, label, from, to, a, b)
  if label == "order" and book.seen_by == "process" then
    return ("process %s did %s before %s"):format(tostring(from.op.process), a, b),
      { type = "process", process = from.op.process }
  elseif label == "order" then
    local gap_us = to.op.invoke_us - from.op.complete_us
    return ("%s was complete %s before %s began"):format(a,
      gap_us > 0 and ("%.3f s"):format(gap_us / 1e6) or "just", b), { type = "realtime" }
  end
  local version, next_version = versions_between(book, label, from, to)
  local is_first = label == "rw" and version == book.initial[book.key_of[version]]
  local sentence = book.is_list and LISTS[label] or REGISTERS[is_first and "first" or label]
  return say(sentence, book, { a = a, b = b, version = version, next = next_version }), {
    type = label, key = book.key_name[book.key_of[version]], value = book.value_of[version],
    ["value'"] = next_version and book.value_of[next_version],
  }
end

-- A cycle, from its earliest transaction on.
local function explain_cycle(book, case)
  local first = 1
  for i, step in ipairs(case.steps) do
    first = step.from < case.steps[first].from and i or first
  end
  local steps = table.move(case.steps, first, #case.steps, 1, {})
  table.move(case.steps, 1, first - 1, #steps + 1, steps)
  local txns = lists.map(steps, function(step) return book.list[step.from] end)
  local data = value.array({})
  local lines, records = cast(txns)
  for i, step in ipairs(steps) do
    local at = i % #txns + 1
    local a, b = "T" .. i, "T" .. at
    local text, reason = explain_step(book, step.label, txns[i], txns[at], a, b)
    data[i] = reason
    lines[#lines + 1] = ("%s%s comes before %s: %s."):format(at == 1 and "But " or "", a, b, text)
  end
  records[#records + 1] = records[1]
  return { explanation = lines, cycle = records, steps = data, type = case.name }
end

-- Sentences for anomalies that are not cycles. T1 is the transaction `txn` and T2 the `writer`.
local SENTENCES = {
  ["internal"] = "T1 read {read op}; after its own operations it had to {must} {values known}",
  ["future-read"] = "T1 read the value {value version} from key {key version} before T1 itself "
    .. "wrote that value",
  ["G1a"] = "T1 read the value {value version} from key {key version}. T2 tried to write that "
    .. "value, but failed",
  ["G1b"] = "T1 read the value {value version} from key {key version}, but that was not T2's last "
    .. "write to the key",
  ["lost-update"] = "each of them read {state version} and then wrote to it: all but one update is "
    .. "lost",
  ["cyclic-versions"] = "values {values versions} of key {key version} replaced each other in a "
    .. "cycle",
  ["duplicate-elements"] = "T1 read {value version} twice in {operation op}",
  ["incompatible-order"] = "T1's {operation op} and T2's {operation longest}: neither list begins "
    .. "with the other",
  ["dirty-update"] = "T1 appended {value later} to {key later} on top of {value version}, which T2 "
    .. "tried to append, but T2 failed",
  ["unwritten-read"] = "T1 read the value {value version} from key {key version}, but nobody wrote "
    .. "that value",
  ["fractured-read"] = "T1 read {state seen}, which T2 wrote, but also {state missed}, although T2 "
    .. "had written {value written}",
}
SENTENCES["non-monotonic-view"] = SENTENCES["fractured-read"]

--- Describes a case of an anomaly.
-- @tparam book book from sim.checkers.txn.transactions, with `seen_by` as given to
--   dependencies.build
-- @tparam string name of the anomaly
-- @tparam table case as it was found
-- @treturn table for results: `explanation`, lines in words; and for a cycle `cycle`, its
--   transactions, the first also as the last, and `steps`, why each comes before the next; for
--   anything else `txns`
function explain.case(book, name, case)
  if case.steps then
    return explain_cycle(book, case)
  end
  local lines, records = cast(case.txns or { case.txn, case.writer })
  local sentence = say(SENTENCES[name], book, case)
  lines[#lines + 1] = sentence:sub(1, 1):upper() .. sentence:sub(2) .. "."
  return { explanation = lines, txns = records }
end

return explain
