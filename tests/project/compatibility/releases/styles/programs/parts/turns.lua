-- A policy whose local function keeps a queue of peers in `neighbors`.
local node = require "hearsay"
local seen = require "hearsay.seen"

local function take_turn(spread)
  if not (spread.neighbors and spread.neighbors[1]) then
    spread.neighbors = { table.unpack(spread.neighbours) }
  end
  return table.remove(spread.neighbors)
end

local Policy = {}

function Policy.start()
  local spread = { values = seen.new(), neighbours = node.peers }
  function spread:add(value) return self.values:add(value) end
  node.on("next", function() return { type = "next_ok", id = take_turn(spread) } end)
  return spread
end

return Policy
