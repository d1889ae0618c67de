--- The transactions of a history, and all that the checker finds out about them. Keys, versions and
-- transactions have numbers from 1.
--
-- A version is a value that a key had: one that a transaction wrote, or the initial one. Values
-- differ as in JSON: 1, 1.0 and "1" are three versions.
-- @module sim.checkers.txn.transactions

local value = require "sim.base.value"

local LISTED = 8 -- cases of an anomaly that are kept

local Book = {}
Book.__index = Book

local transactions = {}

--- The number of a key. A new one gets a version as well, the initial one.
function Book:key(name)
  local mark = value.key(name)
  local key = self.keys[mark]
  if not key then
    key = #self.key_name + 1
    self.keys[mark], self.key_name[key], self.versions[key] = key, name, {}
    self.initial[key] = #self.key_of + 1
    self.key_of[self.initial[key]] = key
  end
  return key
end

--- The number of the version in which a key has a value. Null stands for the initial version.
function Book:version(key, v)
  local mark = value.key(v)
  local version = self.versions[key][mark]
  if not version then
    if value.is_null(v) then
      return self.initial[key]
    end
    version = #self.key_of + 1
    self.versions[key][mark], self.key_of[version], self.value_of[version] = version, key, v
  end
  return version
end

function Book:abort(txn)
  for _, op in ipairs(txn.ops) do
    if op[1] ~= "r" then
      self.aborted[self:version(self:key(op[2]), op[3])] = txn
    end
  end
end

--- Adds a case of an anomaly, with what sim.checkers.txn.explain needs to describe it.
function Book:found(name, case)
  self.counts[name] = (self.counts[name] or 0) + 1
  self.cases[name] = self.cases[name] or {}
  if self.counts[name] <= LISTED then
    table.insert(self.cases[name], case)
  end
end

--- Describes the first reply with a key of another type than its request, or returns nil. Elle
-- cannot judge such a history.
function transactions.wrong_key(history)
  for _, op in ipairs(history) do
    for _, micro in ipairs(op.f == "txn" and op.outcome == "ok" and op.result or {}) do
      local asked = op.value[1] and op.value[1][2]
      if type(micro[2]) ~= type(asked) then
        return ("%s answered with the key %s; expected keys like %s, as in the request"):format(
          op.node, value.text(micro[2]), value.text(asked))
      end
    end
  end
end

--- Collects the transactions of a history.
-- @tparam {operation,...} history "txn", whose value is the list of micro-operations {f, key,
--   value}, and whose result, when it is ok, the same with the reads filled in
-- @tparam boolean is_list whether the keys are lists and not registers
-- @treturn book
--
--   - list: the transactions that happened or may have happened, in the order of invocation; each
--     is a table with id (its place), op, ops (its micro-operations), is_ok (false if its outcome
--     and its reads are unknown), reads and writes (lists of versions, see
--     sim.checkers.txn.versions)
--   - aborted: by version, the failed transaction {op, ops} that tried to write it
--   - key_name: by key; initial: by key, its initial version
--   - key_of, value_of: by version
--   - counts, cases: by anomaly, how often it was found, and up to 8 examples
--   - outcomes: how many transactions ended as ok, fail and info
function transactions.collect(history, is_list)
  local book = setmetatable({
    is_list = is_list, list = {}, aborted = {}, keys = {}, key_name = {}, versions = {},
    initial = {}, key_of = {}, value_of = {}, counts = {}, cases = {},
    outcomes = { ok = 0, fail = 0, info = 0 },
    writer = {}, readers = {}, overwritten = {}, successors = {}, previous = {}, reads_of = {},
    unwritten = {}, last_shown_by = {},
  }, Book)
  for _, op in ipairs(history) do
    if op.f == "txn" then
      local outcome, id = op.outcome or "info", #book.list + 1
      book.outcomes[outcome] = book.outcomes[outcome] + 1
      if outcome == "fail" then
        book:abort({ op = op, ops = op.value })
      else
        local is_ok = outcome == "ok"
        book.list[id] = { id = id, op = op, is_ok = is_ok, ops = is_ok and op.result or op.value,
          reads = {}, writes = {} }
      end
    end
  end
  return book
end

return transactions
