-- A policy with a field `nearby` of its own, which counts the messages to each.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 2
--: n2 read
--: n1 inspect
local gossip = require "hearsay.gossip"
local seen = require "hearsay.seen"

local spread = gossip.start { topology = "line", policy = { start = function()
  local self = { values = seen.new(), nearby = { tried = {} } }
  function self.add(_, value) return self.values:add(value) end
  require("parts.pump")(self.values, function()
    for _, id in ipairs(self.neighbours or {}) do self.nearby.tried[id] = true end
    return self.neighbours or {}
  end)
  return self
end } }
require("parts.serve")(spread, function() return { spread.nearby, spread.neighbours } end)
