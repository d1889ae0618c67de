#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 4 in plain form: each node counts its own adds, and the value is the sum.
--
-- Idea: only its owner raises a count, so the greater of two numbers is the later one.
--
--     n0 {n0: 7, n1: 3} -- counts --> n1 {n0: 5, n1: 4}, then {n0: 7, n1: 4}: a read gives 11
--
-- Cost: n(n-1) messages a window, even if nothing is new.
-- Survives partitions, pauses, and lost, repeated or reordered messages.
-- Weakness: without a disk, a restarted node counts from 0, and its old count hides its new adds.
-- `hearsay new 4 --solution` survives that, and sends fewer messages.

local dict = require "hearsay.dict"
local durable = require "hearsay.durable"
local node = require "hearsay"

local parameters = node.parameters({
  window = 1, -- seconds from message to message: longer is cheaper, and reads are older
}, ...)

local counts = {} -- by node id
local disk = durable.keep("count", dict.new()) -- the others send theirs again

node.on_init(function()
  counts[node.id] = disk:get("own")
end)

node.on("add", { delta = "natural" }, function(msg)
  disk:set("own", (counts[node.id] or 0) + msg.body.delta)
  counts[node.id] = disk:get("own")
  return { type = "add_ok" }
end)

node.every(parameters.window, function()
  if next(counts) then
    for _, id in ipairs(node.peers) do
      node.send(id, { type = "counts", counts = counts })
    end
  end
end)

node.on("counts", { counts = "object" }, function(msg) -- the merge
  for id, count in pairs(msg.body.counts) do
    counts[id] = math.max(counts[id] or 0, count)
  end
end)

node.on("read", function()
  local sum = 0
  for _, count in pairs(counts) do
    sum = sum + count
  end
  return { type = "read_ok", value = sum }
end)
