-- Serves a class from a partial view, and keeps a field `nearby` in that view.
--: nodes 3
--: run 5
--: n0 broadcast {"message":1}
--: run 5
--: n2 read
--: n0 inspect
local class = require "parts.class"
local gossip = require "hearsay.gossip"
local membership = require "hearsay.membership"
local seen = require "hearsay.seen"

local Policy = class()
function Policy:init()
  self.values = seen.new()
  require("parts.pump")(self.values, function() return self.neighbours or {} end)
end
function Policy:add(value) return self.values:add(value) end

local view = membership.start()
view.nearby = {}
view:on_change(function(id, is_up) view.nearby[id] = is_up end)
local spread = view:serve(gossip.start { policy = { start = function() return Policy() end } })
require("parts.serve")(spread, function()
  return { view.nearby, #view.neighbours, getmetatable(spread) == Policy }
end)
