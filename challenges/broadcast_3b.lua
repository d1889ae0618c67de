#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Challenge 3b, broadcast on several nodes: flooding over the topology that Maelstrom suggests.
--
-- A node passes each new value on to its neighbours; the seen-set ends the flood. There are no
-- retries, so a lost message can lose a value. 3c fixes that.
--
--     n0 --7--> n1 --7--> n3      n3 gets 7 twice, and passes it on only the first time
--      `---7--> n2 --7----^
--
-- Cost: one or two messages for each value and link.
-- Survives pauses, and repeated or reordered messages.

local durable = require "hearsay.durable"
local gossip = require "hearsay.gossip"
local node = require "hearsay"
local seen = require "hearsay.seen"

local parameters = node.parameters({
  topology = "given", -- Maelstrom's graph; or "tree4", "./links.txt", a table or a function(ids)
}, ...)

local graph, values = gossip.graph(parameters.topology), durable.keep("values", seen.new())

-- Passes a new value on to all neighbours but the one that it came from.
local function flood(value, from)
  if not values:add(value) then
    return
  end
  for _, neighbour in ipairs(graph.neighbours) do
    if neighbour ~= from then
      node.send(neighbour, { type = "flood", value = value })
    end
  end
end

node.on("broadcast", { message = "any" }, function(msg) -- from a client
  flood(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("flood", { value = "any" }, function(msg) -- from a neighbour, which expects no reply
  flood(msg.body.value, msg.src)
end)

node.on("topology", function()
  return { type = "topology_ok" } -- for "given", `graph` has taken the neighbours already
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
