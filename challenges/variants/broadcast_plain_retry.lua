#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 3c in plain form: send, wait for the ack, retry.
--
-- Idea: a node sends each new value to each neighbour, until that neighbour answers.
-- Cost: a request and its ack for each value and link.
-- Weakness: requests pile up in a partition, and a restart ends the retries of its node.
-- `hearsay new 3c --solution` adds batches, longer pauses, and repair after a restart.

local durable = require "hearsay.durable"
local node = require "hearsay"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  timeout = 0.5, -- seconds until a request counts as lost
}, ...)

local values, neighbours = durable.keep("values", seen.new()), nil

local function deliver(id, value)
  repeat
    local ack, err = node.rpc(id, { type = "broadcast", message = value }, parameters.timeout)
    if err and err.name ~= "timeout" then
      node.sleep(parameters.timeout)
    end
  until ack
end

node.on("broadcast", { message = "any" }, function(msg) -- from a client or a neighbour
  if values:add(msg.body.message) then
    for _, id in ipairs(neighbours or node.peers) do -- a restart may lose the topology
      if id ~= msg.src then
        node.spawn(deliver, id, msg.body.message) -- so that one neighbour delays no other
      end
    end
  end
  return { type = "broadcast_ok" } -- the ack
end)

node.on("topology", { topology = "object" }, function(msg)
  neighbours = msg.body.topology[node.id] -- or try node.peers
  return { type = "topology_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
