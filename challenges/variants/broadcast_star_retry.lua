#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Broadcast over a star, with a request for each value, repeated until it is acknowledged.
--
-- Idea: a leaf sends each value to the hub at once, and the hub sends it to all other leaves. After
-- a time-out the sender tries again, with a longer time-out each time, to spare a slow network.
-- Cost: 2(n-1) messages a value, since each request has an acknowledgement. A value takes two hops.
-- Weakness: half of all messages carry no value, and values do not share messages. Each open
-- request is a coroutine, and they pile up in a partition.
--
-- The time-out grows up to a cap. Without one (argument `uncapped`) the next attempt after a long
-- partition may come too late, and values count as lost.

local durable = require "hearsay.durable"
local node = require "hearsay"
local retry = require "hearsay.retry"
local seen = require "hearsay.seen"
local topology = require "hearsay.topology"

local CAP = ... == "uncapped" and math.huge or 2 -- longest time-out, in seconds

local values, neighbours = durable.keep("values", seen.new()), {}

local function send(neighbour, value)
  local timeout = retry.backoff { first = 0.5, factor = 2, cap = CAP, random = node.random }
  while not node.rpc(neighbour, { type = "share", value = value }, timeout:next()) do end
end

local function add(value, from)
  if values:add(value) then
    for _, neighbour in ipairs(neighbours) do
      if neighbour ~= from then
        node.spawn(send, neighbour, value)
      end
    end
  end
end

local function send_all(neighbour, list)
  for _, value in ipairs(list) do
    send(neighbour, value)
  end
end

node.on_init(function()
  neighbours = topology.star(node.ids)[node.id]
  for _, neighbour in ipairs(#values > 0 and neighbours or {}) do
    node.spawn(send_all, neighbour, values:values()) -- it may lack what was on the disk
  end
end)

node.on("share", { value = "any" }, function(msg)
  add(msg.body.value, msg.src)
  return { type = "share_ok" }
end)

node.on("topology", function()
  return { type = "topology_ok" } -- this script has its own
end)

node.on("broadcast", { message = "any" }, function(msg)
  add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
