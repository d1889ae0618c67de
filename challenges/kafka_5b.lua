#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 5b: logs of several nodes, kept in Maelstrom's key-value store lin-kv.
--
-- All records are in one list, and a record's place in it is its offset. The end of the list is one
-- key of the store, the head. When the head is full, its first records move to a block:
--
--     block 0: 0 to 63    block 64: 64 to 127    head: {base = 128, records = {128, 129, ..}}
--
-- Each node answers polls from its own copy of the list. It appends a batch of records with one
-- compare-and-set (cas) of the head, so every offset has its record. If the reply is lost, `last`
-- in the head shows whether the batch was appended.
--
-- A cas carries the old head and the new one, so: head + head + batch. Each gets a third of the
-- bytes of a request, and a longer head is emptied.
--
-- Cost: a read and a cas for each batch, again if another node was faster; a write for each block.
-- Survives partitions, pauses, lost, repeated or reordered messages, and kills of all nodes.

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
  window = 0.0045, -- seconds in which records collect for a batch
  refresh = 0.05, -- seconds that polls may lag
  block = 64, -- records in a block; fewer if they are large
  most = 200, -- messages of a key in a poll
}, ...)
assert(parameters.block >= 1 and parameters.block % 1 == 0, "block must be 1, 2, ..")

local HEAD, EMPTY = "kafka head", { base = 0, records = json.array(), last = {} }
local LOST = "lin-kv has lost records that this node has seen. Restore them, or restart all nodes"
local store = kv.lin:with { deadline = 6, cap = 0.2 } -- retries for 6 s, at most 0.2 s apart
local logs, copying = log.new(), tasks.lock() -- this node's copy; one task at a time extends it
local known, next_block, copied_at = 0, 0, -math.huge -- its length, the block to read next, a time
local name -- of the list that it copies: the id of the list's first batch

local function slice(list, from, to) return json.array(table.move(list, from, to, 1, {})) end
local function bytes(records) return records[1] and #json.encode(records) or 0 end
-- The bytes for records in one request: the transport's max, less a margin for the other fields.
local function room() return flow.capacity() - flow.limit() end

-- Copies the new records. Each is {key, message}, or {{key = offset, ..}} for committed offsets.
local function copy(base, records)
  for offset = known, base + #records - 1 do
    local record = records[offset - base + 1]
    node.claim("record", offset, record) -- the simulator checks that all nodes agree
    if #record == 2 then
      logs:insert(record[1], offset, record[2])
    else
      for key, committed in pairs(record[1]) do
        logs:commit(key, committed)
      end
    end
    known = offset + 1
  end
end

-- Returns an error, and stops serving, if a head does not continue this node's copy: the store has
-- lost its data. `length` is the length that the copy had before the head was read.
local function check_head(head, length)
  local is_lost = head.base + #head.records < length or name and head.name and head.name ~= name
  node.set_serving(not is_lost, LOST)
  if is_lost then
    return errors.new("abort", LOST)
  end
  name = name or head.name
end

-- Copies the blocks that this node lacks, and then the head. After a failure, a later call goes on.
local function catch_up(head)
  while known < head.base do
    local block = store:read("kafka block " .. next_block)
    if not block then
      return
    end
    copy(next_block, block)
    next_block = next_block + #block
  end
  copy(head.base, head.records)
  next_block, copied_at = math.max(next_block, head.base), node.now()
end

-- Moves records to blocks, until the head has fewer than `max`. Returns it, or nil and an error.
local function cut_blocks(head, max)
  while #head.records >= max do
    local key = "kafka block " .. head.base
    local block = slice(head.records, 1, math.min(#head.records, parameters.block))
    local _, err = store:create(key, block)
    if err and err.name == "key_already_exists" then
      block, err = store:read(key) -- another node was faster, and its block may have another length
    end
    if err then
      return nil, err
    end
    head.base, head.records = head.base + #block, slice(head.records, #block + 1, #head.records)
  end
  return head
end

-- Appends a batch. Returns the offsets of its records, or nil and an error.
local function append_batch(batch)
  local id, length = ids.counter(), known -- the id is unique, also across restarts
  local function has_batch(head) return head.last[node.id] and head.last[node.id].id == id end
  local head, err = store:ensure(HEAD, function(head) -- repeats: read, this function, cas
    local lost = check_head(head, length)
    if lost then
      return nil, lost
    elseif has_batch(head) then
      return nil -- an earlier cas has worked, and only its reply was lost
    elseif known >= head.base then
      copy(head.base, head.records) -- saves reading them from a block later
    end
    local old, added = bytes(head.records), bytes(batch)
    local must_empty = old > room() // 3 or old + old + added > room() -- see the header
    local new, problem = cut_blocks(head, must_empty and 1 or parameters.block)
    if new and old + added <= room() then -- false only with a record of over a third
      new.name = new.name or id
      new.last[node.id] = { id = id, first = new.base + #new.records }
      table.move(batch, 1, #batch, #new.records + 1, new.records)
    end
    return new, problem
  end, EMPTY)
  if not head then
    return nil, err
  elseif not has_batch(head) then
    return append_batch(batch) -- that cas has only emptied the head
  end
  name = head.name
  copying:run(catch_up, head)
  local offsets = {}
  for i = 1, #batch do
    offsets[i] = head.last[node.id].first + i - 1
  end
  return offsets
end

local batches = tasks.group_commit {
  window = parameters.window, max_bytes = function() return room() // 3 end, flush = append_batch,
}

-- Appends a record together with the others of its window. Returns its offset, or nil and an error.
local function append(record)
  if bytes({ record }) > room() then
    return nil, errors.new("malformed_request", ("too large: the max is %d bytes"):format(room()))
  end
  return batches:add(record)
end

kafka.serve {
  send = function(key, message) return append({ key, message }) end,
  commit_all = function(offsets) return append({ offsets }) end,
  refresh = function() -- before each poll and each list of committed offsets
    local length = known
    local head = node.now() - copied_at >= parameters.refresh and store:read(HEAD, EMPTY)
    local lost = head and check_head(head, length)
    if lost then
      error(lost)
    elseif head then
      copying:run(catch_up, head)
    end
    if copied_at == -math.huge then -- a copy may lag, but this one was never complete
      error(errors.new("temporarily_unavailable", "lin-kv does not answer"))
    end
  end,
  poll_all = function(offsets, keys) return kafka.read(logs, offsets, keys, parameters.most) end,
  committed = function(key) return logs:committed(key) end,
}
