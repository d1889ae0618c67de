-- Loads gossip, a CRDT and Raft under a limit of 1 MiB.
--: n0 add
--: n0 add
--: process --max-memory 1048576
local counter = require("hearsay.crdt.g_counter").new()
local node = require "hearsay"
local spread = require("hearsay.gossip").start { policy = "batch" }
require("hearsay.crdt.gossip").start(counter)
require "hearsay.raft"

node.on("add", function()
  counter:add(2)
  for i = 1, 3000 do spread:add(counter:value() * 10000 + i) end
  return { type = "add_ok", total = counter:value(), values = #spread.values }
end)
