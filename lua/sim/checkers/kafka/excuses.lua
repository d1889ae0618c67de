--- Finds errors that Maelstrom's client causes, and that prove nothing about the nodes.
---
---   - If a node refuses a commit, the client drops the messages of its poll and moves past them.
---   - The final polls end after ten seconds, also when they still show new messages.
---
--- A run with only such errors is still invalid, as in Maelstrom, but a search does not report it.

local behind = require "sim.checkers.kafka.behind"
local lists = require "sim.base.lists"

---@alias sim.kafka.Excuse "refused commit"|"out of time"

---@class sim.kafka.Reader the progress of a client during the final polls
---@field reached table<string, integer> the highest offset of each key that a node has sent to the
---   client
---@field dropped table<string, {after: number, last: integer}[]> for each key, the ranges of
---   offsets that the client discarded because its commit did not succeed
---@field has_news boolean whether the client's last answered poll showed a new message
---@field process integer
---@field has_crashed boolean whether a commit had an unknown outcome, which makes the client lose
---   its positions

local excuses = {}

---@param history sim.Operation[]
---@return table<integer, sim.kafka.Reader> # the progress of each worker's client
local function final_readers(history)
  local readers = {}
  for _, op in ipairs(history) do
    local reader = readers[op.worker] or { reached = {}, dropped = {}, has_news = false }
    -- When a worker's process crashes, its replacement is not assigned to any log. So only the
    -- polls of the first process show progress.
    local is_first_process = op.process == (reader.process or op.process)
    if op.final and op.f == "poll" and is_first_process and (op.outcome == "ok" or op.commit) then
      readers[op.worker], reader.process, reader.has_news = reader, op.process, false
      for key, offset in pairs(op.commit or behind.highest_offsets(op)) do
        local after = reader.reached[key] or -math.huge
        if offset > after then
          reader.reached[key], reader.has_news = offset, true
          if op.outcome ~= "ok" then
            lists.add(reader.dropped, key, { after = after, last = offset })
          end
        end
      end
      reader.has_crashed = op.outcome == "info"
    elseif op.final and op.f == "poll" and op.outcome == "fail" then
      reader.has_news = false -- a node that refuses polls is not merely slow
    end
  end
  return readers
end

---@param readers table<integer, sim.kafka.Reader>
---@param key string
---@param offset integer
---@return sim.kafka.Excuse?
local function why_unseen(readers, key, offset)
  local found
  for _, reader in pairs(readers) do
    local is_ahead = (reader.reached[key] or -math.huge) < offset
    if reader.has_crashed and is_ahead or lists.find(reader.dropped[key] or {}, function(range)
      return range.after < offset and offset <= range.last
    end) then
      return "refused commit"
    elseif reader.has_news and is_ahead then
      found = "out of time"
    end
  end
  return found
end

-- Lists the failed polls that tried to commit, by process and key, in the order of invocation.
---@param history sim.Operation[]
---@return table<integer, table<string, sim.Operation[]>>
local function refused_commits(history)
  local by_process = {}
  for _, op in ipairs(history) do
    if op.outcome == "fail" and op.commit then
      by_process[op.process] = by_process[op.process] or {}
      for key in pairs(op.commit) do
        lists.add(by_process[op.process], key, op)
      end
    end
  end
  return by_process
end

-- Returns the first operation that began after position `index` of the history, by binary search.
---@param ops sim.Operation[] the operations to search, in the order of invocation
---@param index integer
---@return sim.Operation?
local function first_after(ops, index)
  local low, high = 1, #ops + 1
  while low < high do
    local middle = (low + high) // 2
    if ops[middle].invoke_index > index then
      high = middle
    else
      low = middle + 1
    end
  end
  return ops[low]
end

--- Returns a function that says whether the client itself caused a skip, which is a gap between the
--- offsets of two polls. The client is the cause if it made another poll of that log in between,
--- and discarded the result because the node refused the commit.
---@param history sim.Operation[]
---@return fun(skip: {key: string, ops: sim.Operation[]}): boolean
function excuses.drop_test(history)
  local refused
  return function(skip)
    refused = refused or refused_commits(history) -- most histories have no skip
    local before, after = skip.ops[1], skip.ops[2]
    local polls = refused[after.process] and refused[after.process][skip.key]
    local dropped = polls and first_after(polls, before.invoke_index)
    return dropped ~= nil and dropped.invoke_index < after.invoke_index
  end
end

--- Returns why the errors prove nothing about the nodes, or nil if any error has no excuse.
---@param history sim.Operation[]
---@param kinds string[] the kinds of errors that make the history invalid
---@param by_kind table<string, {at: sim.Operation, fields: table}[]>
---@return sim.kafka.Excuse?
function excuses.find(history, kinds, by_kind)
  local readers, found = kinds[1] and final_readers(history), nil
  local is_dropped = excuses.drop_test(history)
  for _, kind in ipairs(kinds) do
    for _, err in ipairs(by_kind[kind]) do
      local excuse
      if kind == "unseen" or kind == "lost-write" then
        excuse = why_unseen(readers, err.fields.key, err.at.result)
      elseif kind == "poll-skip" and is_dropped(err.fields) then
        excuse = "refused commit"
      end
      if not excuse then
        return nil
      end
      found = found or excuse
    end
  end
  return found
end

return excuses
