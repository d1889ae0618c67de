-- A policy whose class gets a method and a setting after the object exists.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 2
--: n2 read
--: n0 inspect
--: test -w broadcast --time-limit 2 --strict
local gossip = require "hearsay.gossip"
local node = require "hearsay"
local seen = require "hearsay.seen"

local Policy = { is_on = false }
Policy.__index = Policy
local spread = gossip.start { policy = { start = function()
  local self = setmetatable({ values = seen.new() }, Policy)
  require("parts.pump")(self.values, function() return self.is_on and node.peers or {} end)
  function Policy.add(this, value) return this.values:add(value) end
  return self
end } }
node.on_init(function() Policy.is_on = true end)
require("parts.serve")(spread, function() return getmetatable(spread) == Policy end)
