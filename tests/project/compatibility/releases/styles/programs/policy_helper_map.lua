-- A helper keeps a map on a policy, and the script has that field's name only in a text.
--: nodes 3
--: n1 visit
--: n1 visit
local node = require "hearsay"
local seen = require "hearsay.seen"
local visit = require "parts.visits"

local function start()
  return { values = seen.new(), add = function(self, value) return self.values:add(value) end }
end

local spread = require("hearsay.gossip").start { policy = { start = start }, topology = "line" }

node.on("visit", function()
  node.log("visiting one of my neighbors")
  return { type = "visit_ok", visits = visit(spread, "n0") }
end)
