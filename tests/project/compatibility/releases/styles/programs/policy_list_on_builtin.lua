-- Remembers its old neighbours in `neighbors`, beside those that the built-in policy uses.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 4
--: n2 read
--: n0 inspect
local gossip = require "hearsay.gossip"
local node = require "hearsay"

local spread = gossip.start { policy = "push" }
node.on_init(function()
  spread.neighbours = node.peers
  spread.neighbors = {}
end)
require("parts.serve")(spread, function() return { #spread.neighbors, spread.neighbours } end)
