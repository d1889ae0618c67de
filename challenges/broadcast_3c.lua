#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 3c, fault-tolerant broadcast: a node resends values until its neighbour confirms them.
--
-- The set keeps its values in order, so one number for each neighbour says what it has confirmed. A
-- *link* keeps that number, and puts the next values into each request.
--
--     n0 has a b c, n1 has confirmed 1:   push b c (lost) .. pause .. push b c -->  <-- got 3
--
-- Cost: a request and its reply for each batch and link. `hearsay new plain_retry` has no batches.
-- Survives partitions, pauses, and lost, repeated or reordered messages. Without a disk, a killed
-- node loses the values that only it had, and gets the others back.

local durable = require "hearsay.durable"
local gossip = require "hearsay.gossip"
local link = require "hearsay.gossip.link"
local node = require "hearsay"
local seen = require "hearsay.seen"
local tasks = require "hearsay.tasks"

local parameters = node.parameters({
  topology = "given", -- Maelstrom's graph; or "tree4", "./links.txt", a table or a function(ids)
  timeout = 0.5, -- seconds until a request counts as lost
  cap = 2, -- longest pause after a failure, in seconds
}, ...)
assert(parameters.timeout > 0 and parameters.cap >= 0, "timeout must be above 0, and cap from 0")

local graph, values = gossip.graph(parameters.topology), durable.keep("values", seen.new())
local links = link.all(values) -- by node id, or nil for an id outside the cluster

-- Sends, waits for the confirmation, and retries, until a neighbour has everything.
local function deliver(peer)
  local failures = 0
  while peer:is_behind() do
    if peer:request("push", parameters.timeout) then
      failures = 0
    else
      local pause = math.min(parameters.timeout / 4 * 2 ^ failures, parameters.cap)
      node.sleep(pause * (1 - 0.2 * node.random())) -- so that nodes do not retry in step
      failures = failures + 1
    end
  end
end

-- Delivers to each neighbour in a task of its own, so that one neighbour delays no other.
local function pass_on()
  for _, id in ipairs(graph.neighbours) do
    local peer = links[id]
    if peer and peer:is_behind() then
      peer.lock = peer.lock or tasks.lock() -- a link may carry our own fields
      peer.lock:spawn(deliver, peer) -- unless that task runs already
    end
  end
end

node.on("broadcast", { message = "any" }, function(msg) -- from a client
  if values:add(msg.body.message) then
    pass_on()
  end
  return { type = "broadcast_ok" }
end)

link.on(links, "push", pass_on) -- from a neighbour: adds its values, and confirms them
node.on("topology", function() return { type = "topology_ok" } end) -- `graph` has read it
node.on("read", function() return { type = "read_ok", messages = values } end)

-- Each request names this life of the node, so a neighbour notices a restart and resends all. A
-- greeting asks for a request even without values, unless that neighbour was heard from already.
node.every(2, function()
  for _, id in ipairs(graph.neighbours) do
    if links[id] and node.all_started() then -- Maelstrom forbids messages to a node before its init
      links[id]:greet()
    end
  end
  pass_on()
end)
