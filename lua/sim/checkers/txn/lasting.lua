--- Finds acknowledged writes that the acknowledging node still lacks after a long fault-free time.
---
--- Weak models allow stale reads, so a read that misses a recent write proves nothing. But every
--- store must eventually show the write, or a later write of the same key.

local fault_free = require "sim.checkers.fault_free"
local frozen = require "sim.record.frozen"
local value = require "sim.base.value"

---@class sim.txn.Writes the writes to one key that one node has acknowledged
---@field list {op: sim.Operation, value: any}[] the writes, in the order in which they began
---@field by_value table<any, sim.Operation>
---@field checked integer how many writes at the start of `list` were compared with a read

local lasting = {}

---@param history sim.Operation[]
---@return table<string, table<any, sim.txn.Writes>> # the acknowledged writes, by node and then by
---   key
local function writes_of(history)
  local by_node = {}
  for _, op in ipairs(history) do
    local by_key = by_node[op.node] or {}
    by_node[op.node] = by_key
    for _, micro in ipairs(op.outcome == "ok" and op.value or {}) do
      if micro[1] ~= "r" then
        local key = value.key(micro[2])
        by_key[key] = by_key[key] or { list = {}, by_value = {}, checked = 0 }
        table.insert(by_key[key].list, { op = op, value = micro[3] })
        by_key[key].by_value[value.key(micro[3])] = op
      end
    end
  end
  return by_node
end

-- Returns a function that says whether a read that returned `shown` has missed a given write. A
-- list misses the write if it lacks the element. A register misses it if it is empty, or holds the
-- value of a write that the same node acknowledged before this write began.
---@param shown any
---@param writes sim.txn.Writes
---@param is_list boolean
---@return fun(write: table): boolean
local function missed_by(shown, writes, is_list)
  if value.is_null(shown) then
    return function() return true end
  elseif is_list then
    local has = {}
    for _, element in ipairs(type(shown) == "table" and shown or {}) do
      has[value.key(element)] = true
    end
    return function(write) return not has[value.key(write.value)] end
  end
  local writer = writes.by_value[value.key(shown)]
  return function(write) return writer ~= nil and writer.complete_index < write.op.invoke_index end
end

--- Finds lost writes, using the reads in the history and the reads of --converge after the run.
---@param run sim.Run
---@param is_list boolean
---@return sim.Overlooked? # the number of lost writes and the first case, or nil if there is none.
---   If a read of --converge found that case, it has the field `after-run` instead of `op`
function lasting.lost(run, is_list)
  local history = frozen.original(run.history)
  local by_node, is_lost, found = writes_of(history), {}, nil
  local function event(op, time_us)
    return { process = op.process, node = op.node, time = time_us * 1000 }
  end
  local function check(node, key, shown, due_us, op)
    local writes = by_node[node] and by_node[node][value.key(key)]
    if not writes or writes.list[1].op.complete_us > due_us then
      return
    end
    local misses = missed_by(shown, writes, is_list)
    -- Start at the last write that was already checked, since the node may have lost it since then.
    for at = math.max(writes.checked, 1), #writes.list do
      local write = writes.list[at]
      if write.op.complete_us > due_us then
        break
      elseif not is_lost[write] and misses(write) then
        is_lost[write] = true
        found = found or { count = 0, first = { key = key, value = write.value, read = shown,
          writer = event(write.op, write.op.complete_us), op = op and event(op, op.invoke_us),
          ["after-run"] = not op or nil } }
        found.count = found.count + 1
      end
      writes.checked = at
    end
  end
  for _, op in ipairs(history) do
    local due_us = op.outcome == "ok" and fault_free.due_before(op, run.faults) or -1
    for _, micro in ipairs(due_us >= 0 and op.result or {}) do
      if micro[1] == "r" then
        check(op.node, micro[2], micro[3], due_us, op)
      end
    end
  end
  for _, of_node in ipairs(run.contents or {}) do
    for _, pair in ipairs(of_node.values) do
      check(of_node.node, pair[1], pair[2], math.huge)
    end
  end
  return found
end

return lasting
