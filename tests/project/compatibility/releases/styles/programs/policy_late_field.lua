-- A policy that makes its field `nearby` on first use.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 2
--: n2 read
--: n0 inspect
local gossip = require "hearsay.gossip"
local keys = require "parts.keys"
local seen = require "hearsay.seen"

local spread = gossip.start { topology = "line", policy = { start = function()
  local self = { values = seen.new() }
  function self.add(_, value)
    self.nearby = (self.nearby or 0) + #self.neighbours
    return self.values:add(value)
  end
  require("parts.pump")(self.values, function() return self.neighbours or {} end)
  return self
end } }
require("parts.serve")(spread, function()
  return { spread.nearby, spread.neighbours, getmetatable(spread) == nil, keys(spread) }
end)
