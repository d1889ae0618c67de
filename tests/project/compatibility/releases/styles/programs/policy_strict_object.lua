-- A policy whose object refuses new fields, and hides its metatable.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 2
--: n2 read
--: n0 inspect
local gossip = require "hearsay.gossip"
local seen = require "hearsay.seen"

local KNOWN = { neighbours = true, sends_to_all = true, set_hops = true, take_topology = true }
local spread = gossip.start { topology = "ring", policy = { start = function()
  local self = { values = seen.new() }
  function self.add(_, value) return self.values:add(value) end
  require("parts.pump")(self.values, function() return self.neighbours or {} end)
  return setmetatable(self, {
    __metatable = "private",
    __newindex = function(t, key, value) rawset(t, assert(KNOWN[key] and key, key), value) end,
  })
end } }
require("parts.serve")(spread, function() return { getmetatable(spread), spread.neighbours } end)
