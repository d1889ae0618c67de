-- A policy with options of both spellings, in a table that the script goes on using.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 2
--: n2 read
--: n0 inspect
local gossip = require "hearsay.gossip"
local keys = require "parts.keys"
local node = require "hearsay"
local seen = require "hearsay.seen"

local got
local Policy = { name = "mine" }
function Policy.start(options)
  got = options
  local self = { values = seen.new() }
  function self.add(_, value) return self.values:add(value) end
  require("parts.pump")(self.values, function()
    return table.move(node.peers, 1, options.neighbors, 1, {})
  end)
  return self
end
local options = { policy = Policy, neighbors = 2, neighbours = "all", windw = 3 }
require("parts.serve")(gossip.start(options), function()
  return { got, keys(options), keys(Policy) }
end)
