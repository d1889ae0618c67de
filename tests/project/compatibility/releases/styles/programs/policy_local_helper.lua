-- A policy whose local function keeps a queue of peers in `neighbors`.
--: nodes 3
--: n1 next
--: n1 next
--: n1 next
local gossip = require "hearsay.gossip"
local node = require "hearsay"
local seen = require "hearsay.seen"

local function take_turn(spread)
  spread.neighbors = spread.neighbors or {}
  if not spread.neighbors[1] then
    table.move(spread.neighbours, 1, #spread.neighbours, 1, spread.neighbors)
  end
  return table.remove(spread.neighbors)
end

local Policy = {}

function Policy.start()
  return { values = seen.new(), add = function(self, value) return self.values:add(value) end }
end

local spread = gossip.start { policy = Policy, topology = "line" }
node.on("next", function() return { type = "next_ok", id = take_turn(spread) } end)
