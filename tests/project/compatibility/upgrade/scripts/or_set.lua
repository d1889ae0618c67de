-- A set with removals, which no challenge shares by itself.
local gossip = require "hearsay.crdt.gossip"
local node = require "hearsay"
local or_set = require "hearsay.crdt.or_set"

local set = require("hearsay.durable").keep("set", or_set.new())
gossip.start(set, { window = 0.1 })

node.on("add", function(msg)
  set:add(msg.body.element)
  return { type = "add_ok" }
end)

node.on("read", function()
  return { type = "read_ok", value = set:value() }
end)
