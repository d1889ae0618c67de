--- Flooding: a node sends each new value to all neighbours but the one it came from.
--
--     local spread = gossip.start { policy = "flood", topology = "tree4" }
--
-- The seen-set ends the flood: a node passes a value on once. On a connected graph with e edges a
-- value costs 2e - (n - 1) messages (on a tree n - 1, the minimum) and arrives after as many
-- hops as the graph's diameter at most.
--
-- Survives no faults, since it never retries. In a dense graph another path often makes up for a
-- lost message. On a tree, or in a partition, values are lost.
-- @module hearsay.gossip.flood

local cluster = require "hearsay.internal.cluster"
local nesting = require "hearsay.nesting"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local seen = require "hearsay.seen"
local take_options = require "hearsay.take_options"

local Flood = {}
Flood.__index = Flood
Flood.__hearsay_data = false

local flood = {}

--- Starts flooding. There are no parameters. Until `neighbours` is set, they are all other nodes.
-- @tparam[opt] table options
-- @treturn flood
function flood.start(options)
  take_options("gossip.start", { policy = { "string" } }, options or {})
  local self = setmetatable({ values = seen.new() }, Flood)
  own.on("flood", { value = "any" }, function(msg)
    self:add(msg.body.value, msg.src)
  end)
  return self
end

--- Takes a value and passes it on if it is new.
-- @param value any JSON value
-- @tparam[opt] string from the node it came from; none for a client's
-- @treturn boolean whether it is new
function Flood:add(value, from)
  nesting.check(value)
  if not self.values:add(value) then
    return false
  end
  for _, neighbour in ipairs(self.neighbours or cluster.peers) do
    if neighbour ~= from then
      node.send(neighbour, { type = own.types.flood, value = value })
    end
  end
  return true
end

return flood
