#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Kafka in lin-kv with batches that linger: a key for each block of messages.
--
-- Idea: a node collects the messages of a log for a moment, and stores them as a block under the
-- next free number. Blocks never change, so a node reads each only once.
-- Cost: a request for all messages of a block, one for each node that polls it, and one for each
-- log in a poll, to see whether there is more.
-- Weakness: each send waits for its block. With few clients a block has hardly more than one
-- message.
-- A poll's reply has no limit in bytes, so it can be too large for NATS.

local ids = require "hearsay.ids"
local kafka = require "hearsay.kafka"
local kv = require "hearsay.kv"
local log = require "hearsay.log"
local node = require "hearsay"
local tasks = require "hearsay.tasks"

local BLOCK = "block %s/%d" -- key and number
local parameters = node.parameters({ linger = 0.02 }, ...) -- seconds
local logs = log.new() -- what was read
local next_block = {} -- by key: the number of the first block that is not known
local lingering = {} -- by key: the group commit that collects its next block
local commit, committed = kafka.commits_in(kv.lin)

local function take(key, number, block)
  for i, message in ipairs(block.messages) do
    logs:insert(key, block.base + i - 1, message)
  end
  next_block[key] = math.max(next_block[key] or 0, number + 1)
end

-- Reads the blocks of a key that are not known.
local function catch_up(key)
  while true do
    local number = next_block[key] or 0
    local block, err = kv.lin:read(BLOCK:format(key, number))
    if not block then
      return err.name == "key_does_not_exist" or error(err, 0)
    end
    take(key, number, block)
  end
end

-- Stores messages as a block, and returns their offsets. After a time-out it reads the block to
-- check.
local function flush(key, messages)
  local number, made = next_block[key] or 0
  local block = { id = ids.flake(), messages = messages }
  repeat
    local name = BLOCK:format(key, number)
    block.base = (logs:last(key) or -1) + 1
    made = kv.lin:create(name, block) and block or kv.lin:read(name)
    if made then
      take(key, number, made)
      number = number + 1
    end
  until made and made.id == block.id
  local offsets = {}
  for i = 1, #messages do
    offsets[i] = made.base + i - 1
  end
  return offsets
end

kafka.serve {
  send = function(key, message)
    lingering[key] = lingering[key] or tasks.group_commit {
      window = parameters.linger, flush = function(messages) return flush(key, messages) end,
    }
    return lingering[key]:add(message)
  end,

  poll = function(key, from)
    catch_up(key)
    return (logs:read(key, from))
  end,

  commit = commit, committed = committed,
}
