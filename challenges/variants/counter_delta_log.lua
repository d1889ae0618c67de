#!/bin/sh
-- 2>/dev/null; exec "${0%/*}/../../node" "$0" "$@" # lets Maelstrom start this Lua file
--- Counter, challenge 4: a log of adds with ids, spread by a gossip policy.
--
-- Idea: any broadcast can carry a counter if each add is [id, delta]: nodes ignore an id that they
-- have already.
-- Cost: with push, up to four messages an add between each two nodes, and fewer when adds share
-- requests. Adds and reads are answered at once.
-- Weakness: every node keeps every add for ever. Merged states (challenges/g_counter_4.lua) need
-- one number a node. Without a disk, a killed node loses the adds that it had not sent yet.

local gossip = require "hearsay.gossip"
local ids = require "hearsay.ids"
local json = require "hearsay.json"
local node = require "hearsay"

local spread = gossip.start(node.parameters({
  policy = "push", timeout = 0.5, cap = 2, -- or hub, direct
}, ...))

local sum, version = 0, 0 -- sum of the log up to a version

node.on("add", { delta = "integer" }, function(msg)
  spread:add(json.array({ ids.counter(), msg.body.delta }))
  return { type = "add_ok" }
end)

node.on("read", function()
  for _, entry in ipairs(spread.values:values(version)) do
    sum = sum + entry[2]
  end
  version = spread.values:version()
  return { type = "read_ok", value = sum }
end)
