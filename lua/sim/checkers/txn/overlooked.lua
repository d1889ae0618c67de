-- Finds register anomalies that Elle, Jepsen's transaction checker, can miss. They do not change
-- Elle's verdict.
--
-- Elle orders two versions of a register only if a transaction read one and then wrote the other.
-- So it cannot tell a write that was dropped from one that was overwritten at once.

local lists = require "sim.base.lists"
local value = require "sim.base.value"

local overlooked = {}

---@class sim.Overlooked
---@field count integer
---@field first table the first case: `key`, the written `value`, the value that was `read`, and
---   `op`, the reading transaction

local function event(op, time_us)
  return { process = op.process, node = op.node, time = time_us * 1000 }
end

local function count(found, case)
  found = found or { count = 0, first = case }
  found.count = found.count + 1
  return found
end

-- Lists the start and the end of each acknowledged transaction, in the order of time.
local function beginnings_and_ends(book)
  local events = {}
  for _, txn in ipairs(book.list) do
    if txn.is_ok then
      events[#events + 1] = { txn = txn, index = txn.op.invoke_index }
      events[#events + 1] = { txn = txn, index = txn.op.complete_index, is_end = true }
    end
  end
  table.sort(events, function(a, b) return a.index < b.index end)
  return events
end

-- Returns whether a version existed before a transaction began. Unless the model requires real-time
-- order, a version from another node is never considered older, because that node's write may
-- arrive late and win.
local function is_older(book, version, txn, is_realtime)
  if version == book.initial[book.key_of[version]] then
    return true
  end
  local writer = book.list[book.writer[version]]
  return writer ~= nil and writer.is_ok and writer.op.complete_index < txn.op.invoke_index
    and (is_realtime or writer.op.node == txn.op.node)
end

--- Finds dropped writes: a write was acknowledged, but a later read showed an older version. Unless
--- the model requires real-time order, a write is reported only if that read was at the writer's
--- node and no transaction ever read the written value.
---@param book table the history's transactions and versions, from sim.checkers.txn.transactions
---@param is_realtime boolean
---@return sim.Overlooked?
function overlooked.dropped(book, is_realtime)
  local found, is_read = nil, {}
  local unchecked = {} -- by node and key: the writes that the next read must be compared with
  for _, txn in ipairs(book.list) do
    for _, version in ipairs(txn.reads) do
      is_read[version] = true
    end
  end
  local function check(txn, seen, written)
    local writer = book.list[book.writer[written]]
    if (is_realtime or not is_read[written]) and is_older(book, seen, writer, is_realtime) then
      local older = book.list[book.writer[seen]]
      found = count(found, { key = book.key_name[book.key_of[seen]], read = book.value_of[seen],
        value = book.value_of[written], writer = event(writer.op, writer.op.complete_us),
        op = event(txn.op, txn.op.invoke_us),
        ["given-by"] = older and event(older.op, older.op.complete_us) })
      return true
    end
  end
  for _, at in ipairs(beginnings_and_ends(book)) do
    local place = is_realtime and "" or at.txn.op.node
    unchecked[place] = unchecked[place] or {}
    for _, version in ipairs(at.is_end and at.txn.writes or at.txn.reads) do
      local key = book.key_of[version]
      local writes = unchecked[place][key]
      if at.is_end then
        lists.add(unchecked[place], key, version)
      -- This is a read, so compare it with the unchecked writes. The newest write stays on the
      -- list, since a later read may still show an older version.
      elseif writes then
        local is_dropped
        for _, written in ipairs(writes) do
          is_dropped = check(at.txn, version, written)
        end
        unchecked[place][key] = not is_dropped and { writes[#writes] } or nil
      end
    end
  end
  return found
end

-- Returns a case if a transaction wrote a key, then read a concurrent transaction's value of that
-- key, and then wrote the key again.
local function interleaving(book, txn)
  local own, foreign = {}, {} -- by key: the transaction's last write; the other value that it read
  local writers = {} -- by key: the transaction that wrote the value in `foreign`
  for _, micro in ipairs(txn.ops) do
    local key = book:key(micro[2])
    if micro[1] ~= "r" and foreign[key] then
      return { key = micro[2], value = own[key], read = foreign[key], ["then"] = micro[3],
        ["given-by"] = event(writers[key].op, writers[key].op.invoke_us),
        op = event(txn.op, txn.op.invoke_us) }
    elseif micro[1] ~= "r" then
      own[key] = micro[3]
    elseif own[key] and micro[3] ~= own[key] and not value.is_null(micro[3]) then
      local version = book.versions[key][value.key(micro[3])]
      local writer = book.overwritten[version] or book.list[book.writer[version]]
      local is_meanwhile = writer and writer ~= txn
        and (not writer.is_ok or writer.op.complete_index > txn.op.invoke_index)
      foreign[key], writers[key] = is_meanwhile and micro[3] or nil, writer
    end
  end
end

--- Finds transactions that were not isolated: a transaction wrote a key, read a concurrent
--- transaction's value of that key, and wrote the key again. Elle need not see a write cycle (G0)
--- here, because the concurrent write may have won over both writes.
---@param book table the history's transactions and versions, from sim.checkers.txn.transactions
---@return sim.Overlooked?
function overlooked.interleaved(book)
  local found
  for _, txn in ipairs(book.list) do
    local case = txn.is_ok and #txn.ops > 2 and interleaving(book, txn)
    found = case and count(found, case) or found
  end
  return found
end

-- Returns a case if a transaction wrote a key, and then read a version that its node already had
-- before that write. Reading any other version is no error, because that version may have arrived
-- between the write and the read, which the weak models allow.
---@param book table
---@param txn table
---@param shown table<integer, true> the versions in the node's replies before the transaction began
---@return table? # the case, or nil if there is none
local function unread_write(book, txn, shown)
  local own, earlier = {}, {} -- the last write by key; the set of versions from before that write
  for _, micro in ipairs(txn.ops) do
    local key = book:key(micro[2])
    local version = book:version(key, micro[3])
    if micro[1] ~= "r" then
      own[key], earlier[version] = version, true
    elseif not own[key] then
      earlier[version] = true
    elseif version ~= own[key]
      and (earlier[version] or shown[version] or version == book.initial[key]) then
      return { key = micro[2], value = book.value_of[own[key]], read = micro[3],
        op = event(txn.op, txn.op.invoke_us) }
    end
  end
  return nil
end

--- Finds transactions in which a read misses the transaction's own earlier write.
---@param book table the history's transactions and versions, from sim.checkers.txn.transactions
---@return sim.Overlooked?
function overlooked.unread(book)
  if not book.counts.internal then -- every such case is also an `internal` anomaly of Elle
    return nil
  end
  local found, shown_by_node = nil, {}
  for _, at in ipairs(beginnings_and_ends(book)) do
    local shown = shown_by_node[at.txn.op.node] or {}
    shown_by_node[at.txn.op.node] = shown
    if at.is_end then
      for _, micro in ipairs(at.txn.ops) do
        shown[book:version(book:key(micro[2]), micro[3])] = true
      end
    else
      local case = unread_write(book, at.txn, shown)
      found = case and count(found, case) or found
    end
  end
  return found
end

return overlooked
