#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"'
--- Challenge 5b: logs of several nodes, kept in Maelstrom's key-value store lin-kv.
--
-- All messages are in one list, and a message's place in it is its offset. The end of the list is
-- one key of the store, the head. When it gets long, its first 64 records move to a block:
--
--     block 0: 0 to 63    block 64: 64 to 127    head: {base = 128, records = {128, 129, ..}}
--
-- A node appends a batch of messages with one compare-and-set of the head, so every offset has its
-- message. If the reply is lost, `last` in the head shows whether the batch was appended. The logs
-- survive a crash of all nodes. A block is written once, so blocks may differ in size.

local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local ids = require "hearsay.ids"
local json = require "hearsay.json"
local kafka = require "hearsay.kafka"
local kv = require "hearsay.kv"
local log = require "hearsay.log"
local node = require "hearsay"
local tasks = require "hearsay.tasks"

local parameters = node.parameters({
  window = 0.0045, -- seconds in which messages collect for a batch
  refresh = 0.05, -- seconds that polls may lag
  block = 64, -- records in a new block
  most = 200, -- messages of a key in a poll
}, ...)
parameters.block = math.tointeger(parameters.block) or 0
assert(parameters.block > 0, "block must be 1, 2, ..")

local HEAD, EMPTY = "kafka head", { base = 0, records = json.array(), last = {} }
local store = kv.lin:with { deadline = 6, cap = 0.2 } -- longer than clients wait, which is 5 s
local logs, known, looked_at = log.new(), 0, -math.huge -- what was read, how much, and when
local next_block, reading = 0, tasks.lock() -- where to go on reading
local RACE, raced_at = 5, -math.huge -- for so many seconds after one race, more are expected
local batch, appending = nil, tasks.lock() -- `batch` collects records

-- Reads a block. Returns no records if another task has read it meanwhile.
local function read_block(base)
  if base < next_block then
    return {}
  end
  return store:read("kafka block " .. base)
end

-- Reads the records that are new here: blocks, then the head's. Returns true, or nil and an error.
-- A record is {key, message}, or {{key = offset, ..}} for committed offsets.
local function catch_up(head)
  while known < head.base + #head.records do
    local base, records, err = head.base, head.records, nil
    if known < base then
      base = next_block
      records, err = reading:run(read_block, base)
    end
    if not records then
      return nil, err
    end
    for i, record in ipairs(records) do
      node.claim("record", base + i - 1, record)
      if #record == 2 then
        logs:insert(record[1], base + i - 1, record[2])
      else
        for key, offset in pairs(record[1]) do
          logs:commit(key, offset)
        end
      end
    end
    known = math.max(known, base + #records)
    next_block = math.max(next_block, math.min(base + #records, head.base))
  end
  looked_at = node.now()
  return true
end

-- Moves the head's first records to a block. If that exists already, its size counts. Where nodes
-- race, it is mostly the same block: a compare-and-set with itself tells that in one round trip.
local function cut_block(head)
  local key = "kafka block " .. head.base
  local block = json.array(table.move(head.records, 1, parameters.block, 1, {}))
  local is_expected = node.now() < raced_at + RACE and 2 * #json.encode(block) < flow.capacity()
  local ok, err = store:cas(key, is_expected and block or "no block", block, true)
  if not ok and err.name == "precondition_failed" then
    raced_at = node.now()
    block, err = store:read(key)
  end
  if err then
    return nil, err
  end
  head.base = head.base + #block
  head.records = json.array(table.move(head.records, #block + 1, #head.records, 1, {}))
  return true
end

-- Appends a batch. Returns the offset of its first record, or nil and an error.
local function append_batch(records)
  local id, first = ids.counter(), nil
  local head, err = store:ensure(HEAD, function(head)
    local ok, problem = catch_up(head)
    local last = head.last[node.id]
    if ok and last and last.id == id then
      first = last.first
      return nil -- an earlier try has appended it
    end
    while ok and #head.records >= parameters.block do
      ok, problem = cut_block(head)
    end
    first = head.base + #head.records
    table.move(records, 1, #records, #head.records + 1, head.records)
    head.last[node.id] = { id = id, first = first }
    return ok and head, problem
  end, EMPTY)
  return head and (catch_up(head) or true) and first, err -- a poll can catch up, too
end

-- Appends a record together with all others of a window. Returns its offset, or nil and an error.
local function append(...)
  batch = batch or { records = json.array(), due = node.now() + parameters.window }
  local mine, place = batch, #batch.records
  mine.records[place + 1] = json.array { ... }
  node.sleep(math.max(0, mine.due - node.now()))
  appending:run(function()
    if batch == mine then -- the first task that gets here appends for all
      batch = nil
      mine.first, mine.err = append_batch(mine.records)
    end
  end)
  if not mine.first then
    return nil, mine.err or errors.new("crash", "the batch could not be appended")
  end
  return mine.first + place
end

kafka.serve {
  send = function(key, message) return append(key, message) end,
  commit_all = function(offsets) return append(offsets) end, -- a refused client skips messages
  refresh = function()
    if node.now() - looked_at >= parameters.refresh then
      catch_up(store:read(HEAD, EMPTY) or EMPTY)
    end
  end,
  poll_all = function(offsets, keys) return kafka.read(logs, offsets, keys, parameters.most) end,
  committed = function(key) return logs:committed(key) end,
}
