--- Errors with committed offsets. Maelstrom does not look for them.
--
--   committed-above      a node lists a committed offset beyond all that clients committed. A
--                        consumer that begins there would miss messages. One beyond is allowed:
--                        some nodes list the last offset that was read, and others the next one
--   committed-backwards  a node lists an offset, and later a lower one or none
--
-- Offset 0 and a missing key are the same, as for Maelstrom's client and in a map of Go. So is -1,
-- which Kafka itself lists for a key without a commit.
--
-- A node may keep the highest committed offset or the latest one, and nodes may hear of each
-- other's commits late. So a listed offset may go back if a lower commit can have arrived after the
-- higher one. Only lists of the same node are compared.
--
-- A poll commits what it showed before it ends, so the commit came between its beginning and its
-- end. If the poll did not succeed, its commit may come at any later time.
-- @module sim.checkers.kafka.commits

local fault_free = require "sim.checkers.fault_free"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local commits = {
  --- How often a node must list too little in the end. A read of seq-kv may be stale by chance.
  TRIES = 20,
}

--- Whether an operation asks for committed offsets.
function commits.is_list(op)
  return op.f == "assign" and not op.value.seek_to_beginning
end

-- The offset that an operation lists for a key, if any.
local function listed(op, key)
  return op.result[key] == -1 and 0 or op.result[key]
end

-- The commits of each key, a list of {offset, from, to}. Each took effect between the events `from`
-- and `to`.
local function collect(history)
  local by_key, count = {}, 0
  for _, op in ipairs(history) do
    for key, offset in pairs(op.commit or {}) do
      lists.add(by_key, key, {
        offset = offset, op = op,
        from = op.invoke_index,
        to = op.outcome == "ok" and op.complete_index or math.huge,
      })
      count = count + 1
    end
  end
  return by_key, count
end

-- Judges the offset that an operation lists, if any. `before` is the highest one that the node
-- listed before, and `list` has the commits of the key.
local function judge_key(op, key, before, list, errors)
  local offset, highest, since = listed(op, key), nil, math.huge
  for _, commit in ipairs(list) do
    if commit.from < op.complete_index then
      highest = math.max(highest or commit.offset, commit.offset)
      if before and commit.offset >= before.offset - 1 then -- it explains the offset before
        since = math.min(since, commit.from)
      end
    end
  end
  if offset and offset ~= 0 and offset - 1 > (highest or -math.huge) then
    errors:add("committed-above", op, { key = key, offset = offset, committed = highest, op = op },
      offset - (highest or 0))
  elseif before and (offset or 0) < before.offset then
    for _, commit in ipairs(list) do
      if commit.offset <= (offset or 0) and commit.from < op.complete_index
        and commit.to > since then
        return
      end
    end
    errors:add("committed-backwards", op, { key = key, offset = offset, before = before.offset,
      ops = { before.op, op } }, before.offset - (offset or -1))
  end
end

-- Finds the highest offset of a key that the same node listed before `op` began. On a tie it takes
-- the list that ended first. `assigns` are the earlier operations that listed the key. Returns
-- {offset, op}, or nil.
local function highest_before(assigns, op, key)
  local highest
  for _, earlier in ipairs(assigns) do
    local offset = earlier.node == op.node and earlier.complete_index < op.invoke_index
      and listed(earlier, key)
    if offset and (not highest or offset > highest.offset or offset == highest.offset
      and earlier.complete_index < highest.op.complete_index) then
      highest = { offset = offset, op = earlier }
    end
  end
  return highest
end

--- Finds these errors. Returns how many offsets were committed, and how many were listed.
function commits.judge(history, errors)
  local by_key, commit_count = collect(history)
  local assigns, listed_count = {}, 0
  for _, op in ipairs(history) do
    if op.outcome == "ok" and commits.is_list(op) then
      local keys = { table.unpack(op.value.keys) }
      table.sort(keys)
      for _, key in ipairs(keys) do
        listed_count = listed_count + (op.result[key] and 1 or 0)
        judge_key(op, key, highest_before(assigns[key] or {}, op, key), by_key[key] or {}, errors)
      end
      for key in pairs(op.result) do
        lists.add(assigns, key, op)
      end
    end
  end
  return commit_count, listed_count
end

--- The least that a node must list in the end, for each key with an acknowledged commit. That is
--- the lowest of the commits that may have come last.
---@param history sim.Operation[]
---@return table<string, {offset: integer, op: sim.Operation}> floors `op` is the last acknowledged
function commits.floors(history)
  local floors = {}
  for key, list in pairs((collect(lists.filter(history, function(op) return not op.final end)))) do
    local last
    for _, commit in ipairs(list) do
      last = commit.op.outcome == "ok" and commit or last
    end
    if last then
      floors[key] = { offset = last.offset, op = last.op }
      for _, commit in ipairs(list) do
        if commit.to > last.from then
          floors[key].offset = math.min(floors[key].offset, commit.offset)
        end
      end
    end
  end
  return floors
end

local function case_of(key, writer, list)
  local function event(op, time_us)
    return { process = op.process, node = op.node, time = time_us * 1000, index = op.invoke_index }
  end
  return { key = key, offset = writer.commit[key], listed = list.result[key],
    writer = event(writer, writer.complete_us), op = event(list, list.invoke_us) }
end

--- The keys of which a node has listed too little in all its final lists.
function commits.lost_in_the_end(history)
  local floors, short, cases = nil, {}, {} -- short: those lists, by node and key
  for _, op in ipairs(history) do
    if op.final and op.outcome == "ok" and commits.is_list(op) then
      floors = floors or commits.floors(history)
      for _, key in ipairs(op.value.keys) do
        if floors[key] and (listed(op, key) or 0) < floors[key].offset then
          lists.add(short, op.node .. " " .. key, case_of(key, floors[key].op, op))
        end
      end
    end
  end
  for _, name in ipairs(sorted.keys(short)) do
    if #short[name] >= commits.TRIES then
      table.insert(cases, short[name][1])
    end
  end
  return cases
end

--- Such a case in a sentence.
function commits.describe(case)
  return ("key %s: %s acknowledged the commit of offset %d at %s, and %slists %s at %s."):format(
    format.short(case.key), case.writer.node, case.offset, format.seconds(case.writer.time),
    case.op.node ~= case.writer.node and case.op.node .. " " or "", case.listed or "none",
    format.seconds(case.op.time))
end

-- Whether a commit of offset 0 can have come after that of a poll.
local function may_be_zero(list, poll)
  return lists.find(list, function(commit)
    return commit.offset == 0 and commit.to > poll.invoke_index
  end)
end

--- Finds lists that lack a key, long after the same node has acknowledged a commit of it; and
--- final lists that lack a commit of any node.
---@param history sim.Operation[]
---@param faults sim.Window[]
---@return {key: string, offset: integer, listed: integer?, writer: table, op: table}[] cases
function commits.lost(history, faults)
  local cases, firsts = {}, {} -- firsts: by node and key, the first poll that committed
  local by_key = collect(history)
  for _, op in ipairs(history) do
    local first_of = firsts[op.node] or {}
    firsts[op.node] = first_of
    if op.outcome == "ok" and op.commit then
      for key, offset in pairs(op.commit) do
        first_of[key] = first_of[key] or offset > 0 and op
      end
    elseif op.outcome == "ok" and commits.is_list(op) and not op.final then
      local due_us = fault_free.due_before(op, faults)
      for _, key in ipairs(op.value.keys) do
        local first = first_of[key]
        if first and first.complete_us <= due_us and (listed(op, key) or 0) == 0
          and not may_be_zero(by_key[key], first) then
          table.insert(cases, case_of(key, first, op))
        end
      end
    end
  end
  return lists.append(cases, commits.lost_in_the_end(history))
end

return commits
