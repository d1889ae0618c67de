-- A set in a replicated map, whose messages do not have the elements as integers.
local gossip = require "hearsay.crdt.gossip"
local json = require "hearsay.json"
local maps = require "hearsay.crdt.map"
local node = require "hearsay"

local map = maps.new()
gossip.start(map)

node.on("read", function() return { type = "read_ok", value = map:get("all") or json.array() } end)
node.on("add", function(msg)
  map:add("all", msg.body.element)
  return { type = "add_ok" }
end)
