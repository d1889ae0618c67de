-- Finds anomalies of registers that Elle can miss. They do not change Elle's verdict.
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

-- Returns whether a version existed before a transaction began. Unless the model asks for real
-- time, only versions from the transaction's own node count, since another node's write may arrive
-- late and win.
local function is_older(book, version, txn, is_realtime)
  if version == book.initial[book.key_of[version]] then
    return true
  end
  local writer = book.list[book.writer[version]]
  return writer ~= nil and writer.is_ok and writer.op.complete_index < txn.op.invoke_index
    and (is_realtime or writer.op.node == txn.op.node)
end

--- Finds acknowledged writes after which a read showed an older version. If the models do not ask
--- for real time, the read must be at the writer's node, and nobody may ever have read the write.
---@param book table see sim.checkers.txn.transactions, with versions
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
      -- keeps the newest write, since a later read may show an older version again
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

--- Finds transactions that saw a concurrent transaction's write between two of their own writes, so
--- the two were not isolated. That need not be a write cycle (G0), since the second write may have
--- lost to the concurrent write.
---@param book table see sim.checkers.txn.transactions, with versions
---@return sim.Overlooked?
function overlooked.interleaved(book)
  local found
  for _, txn in ipairs(book.list) do
    local case = txn.is_ok and #txn.ops > 2 and interleaving(book, txn)
    found = case and count(found, case) or found
  end
  return found
end

-- Returns a case if a transaction wrote a key, and then read a version that its node had before
-- that write. Any other version may have arrived in between, which the weak models allow.
---@param book table
---@param txn table
---@param shown table<integer, true> the versions in the node's replies before the transaction began
---@return table? case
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
---@param book table see sim.checkers.txn.transactions, with versions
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
