-- A policy that inherits from a base class, and asks for its own class.
--: nodes 4
--: n0 broadcast {"message":1}
--: run 3
--: n3 read
--: n1 inspect
local class = require "parts.class"
local gossip = require "hearsay.gossip"
local keys = require "parts.keys"
local seen = require "hearsay.seen"

local Base = class()
function Base:init()
  self.values = seen.new()
  require("parts.pump")(self.values, function() return self:targets() end)
end
function Base:add(value) return self.values:add(value) end
local Line = class(Base)
function Line:targets() return self.neighbours or {} end

local spread = gossip.start { topology = "line", policy = { start = function() return Line() end } }
require("parts.serve")(spread, function()
  return { getmetatable(spread) == Line, keys(Line), keys(Base), spread.neighbours }
end)
