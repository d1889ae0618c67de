--- Finds a witness for an anomaly: a few transactions that show the anomaly even without the rest
--- of the history.
---
--- The witness has the transactions of the anomaly, the writes that they have read, and if
--- necessary the reads that order those writes. Each transaction keeps only the steps that matter.
--- That is sound, since leaving out a read or a whole key cannot create an anomaly.

local lists = require "sim.base.lists"
local value = require "sim.base.value"

---@class sim.Anomaly
---@field txns table[] the transactions that take part in the anomaly
---@field keys table<integer, true>

---@param book table
---@param case table the anomaly as the checker found it
---@param explained table the description of that anomaly, from sim.checkers.txn.explain
---@return sim.Anomaly
local function anomaly_of(book, case, explained)
  local keys = {}
  for _, step in ipairs(explained.steps or {}) do
    if step.key ~= nil then
      keys[book:key(step.key)] = true
    end
  end
  for _, version in pairs({ case.version, case.seen, case.missed }) do
    keys[book.key_of[version]] = true
  end
  if case.op then
    keys[book:key(case.op[2])] = true
  end
  local cycle = case.steps and lists.map(case.steps, function(step) return book.list[step.from] end)
  return { txns = cycle or case.txns or { case.txn, case.writer }, keys = keys }
end

-- Builds a small history from the transactions in `readers` and the transactions whose writes they
-- read. Each transaction keeps only its steps on `keys`. A transaction that is not in `readers`
-- keeps only its writes.
---@param book table
---@param keys table<integer, true>
---@param readers table[]
---@return sim.Operation[]
local function history_of(book, keys, readers)
  local keeps_reads = {} -- by transaction in the history: whether it keeps its reads
  for _, txn in ipairs(readers) do
    keeps_reads[txn] = true
  end
  for key in pairs(keys) do
    for _, read in ipairs(book.reads_of[key] or {}) do
      for _, version in ipairs(keeps_reads[read.txn] and read.shown or {}) do
        local writer = book.aborted[version] or book.overwritten[version]
          or book.list[book.writer[version]]
        if writer then
          keeps_reads[writer] = keeps_reads[writer] or false
        end
      end
    end
  end
  local history = {}
  for txn, is_reader in pairs(keeps_reads) do
    local steps = lists.filter(txn.ops, function(step)
      return keys[book.keys[value.key(step[2])]] and (is_reader or step[1] ~= "r")
    end)
    table.insert(history, setmetatable({ value = steps, result = steps }, { __index = txn.op }))
  end
  table.sort(history, function(a, b) return a.invoke_index < b.invoke_index end)
  return history
end

---@param book table the history's transactions and versions, from sim.checkers.txn.transactions
---@param case table the anomaly as the checker found it
---@param explained table the description of that anomaly, from sim.checkers.txn.explain
---@param shows_it fun(history: sim.Operation[]): boolean a test of whether a smaller history still
---   has the anomaly
---@return table[] # the transactions of the witness. The `value` of each lists its remaining steps
return function(book, case, explained, shows_it)
  local anomaly, longest, all = anomaly_of(book, case, explained), {}, {}
  for key in pairs(anomaly.keys) do
    local best = { shown = {} }
    for _, read in ipairs(book.reads_of[key] or {}) do
      best = #read.shown > #best.shown and read or best
      table.insert(all, read.txn)
    end
    lists.append(longest, { best.txn })
  end
  local history
  for _, more in ipairs({ {}, longest, all }) do
    history = history_of(book, anomaly.keys, lists.append(more, anomaly.txns))
    if more == all or shows_it(history) then
      break
    end
  end
  return lists.map(history, function(op)
    return { process = op.process, node = op.node, index = op.invoke_index, value = op.value }
  end)
end
