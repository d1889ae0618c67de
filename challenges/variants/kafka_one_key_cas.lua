#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Kafka with the whole log of a key as one value in lin-kv.
--
-- Idea: each log is one array. A send reads it, appends the message, and writes it back with a cas.
-- If another node was faster, it retries. Nodes keep no state, and no send can be half done.
-- Cost: two requests for a message, more where nodes contend; one for each log that is polled.
-- Weakness: each request carries the whole log, so traffic grows with the square of its length.
-- After a few thousand messages, lines exceed the 64 KB that some programs can read. Nodes that
-- send to the same log compete.

local json = require "hearsay.json"
local kafka = require "hearsay.kafka"
local kv = require "hearsay.kv"

local commit, committed = kafka.commits_in(kv.lin)

kafka.serve {
  send = function(key, message)
    local log = kafka.need(kv.lin:update("log " .. key, function(log)
      log[#log + 1] = message
      return log
    end, json.array()))
    return #log - 1
  end,

  poll = function(key, from)
    local log = kafka.need(kv.lin:read("log " .. key, json.array()))
    local shown = json.array()
    for offset = from, #log - 1 do
      shown[#shown + 1] = json.array({ offset, log[offset + 1] })
    end
    return shown
  end,

  commit = commit,
  committed = committed,
}
