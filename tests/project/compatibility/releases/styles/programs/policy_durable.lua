-- A class as a policy on disk, with a topology from a function that returns a shared table.
--: nodes 2
--: n0 broadcast {"message":1}
--: run 2
--: n1 broadcast {"message":2}
--: run 2
--: restart n0 n1
--: n0 read
--: n1 inspect
local class = require "parts.class"
local gossip = require "hearsay.gossip"
local seen = require "hearsay.seen"

local GRAPH = { n0 = { "n1" }, n1 = { "n0" } }
local Policy = class()
function Policy:init()
  self.values = seen.new()
  require("parts.pump")(self.values, function() return self.neighbours or {} end)
end
function Policy:add(value) return self.values:add(value) end
function Policy:set_hops(hops) Policy.hops = hops * #self.neighbours end

local spread = gossip.start { durable = true, topology = function() return GRAPH end,
  policy = { start = function() return Policy() end } }
require("parts.serve")(spread, function() return { GRAPH, spread.hops } end)
