-- Nodes that spread values by a gossip policy, in virtual time.
--
--     local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")
--     local g = gossip_lab.start("hub window=0.3", { nodes = 25, latency = 100 })
--     g:add("n3")
--     local seconds = g:settle(2)

local testing = require "hearsay.testing"

local Gossip = setmetatable({}, { __index = testing.Nodes })
Gossip.__index = Gossip

local gossip_lab = {}

-- Starts nodes with a policy and its options. Options as of testing.start, and `graph`, the
-- topology of their neighbours.
function gossip_lab.start(policy, options)
  local own = {}
  for name, value in pairs(options) do
    own[name] = value
  end
  own.args, own.graph = { options.graph or "total" }, nil
  for word in policy:gmatch("%S+") do
    table.insert(own.args, word)
  end
  local self = setmetatable(testing.start("tests/lua/fixtures/gossip.lua", own), Gossip)
  self.count = 0 -- of values
  return self
end

-- Gives a node a new value, or the given one.
function Gossip:add(id, value)
  self.count = self.count + 1
  assert(self:ask_now({ id }, function()
    return { type = "add", value = value == nil and self.count or value }
  end)[id].is_new)
end

-- Adds `rate` values a second at random nodes.
function Gossip:load(random, seconds, rate, ids)
  ids = ids or self.ids
  for _ = 1, math.ceil(seconds * rate) do
    self:add(ids[random:upto(#ids)])
    self:run(random:unit() * 2 / rate)
  end
end

-- Lets time pass until the nodes, all by default, have all values. Returns the seconds, 2 % and 5
-- ms too many at most.
function Gossip:settle(limit, ids)
  ids = ids or self.ids
  local start = self:now()
  while true do
    local replies, late = self:ask_now(ids, function() return { type = "count" } end), nil
    for _, id in ipairs(ids) do
      local count = replies[id] and replies[id].count or 0
      late = count < self.count and ("%s has %d of %d values"):format(id, count, self.count) or late
    end
    local seconds = self:now() - start
    if not late then
      return seconds
    elseif seconds > limit then
      error(("after %g s %s"):format(limit, late), 2)
    end
    self:run(0.005 + seconds / 50)
  end
end

return gossip_lab
