-- Keeps notes in a built-in spread and in a graph, one of them called `nearby`.
--: nodes 3
--: n0 broadcast {"message":1}
--: run 4
--: n2 read
--: n0 inspect
local gossip = require "hearsay.gossip"
local node = require "hearsay"

local spread = gossip.start { policy = "batch", topology = "line" }
local graph = gossip.graph("ring")
node.on_init(function()
  node.after(0.01, function()
    spread.nearby = { count = #spread.neighbours }
    graph.nearby = #graph.neighbours
  end)
end)
require("parts.serve")(spread, function()
  return { spread.nearby, spread.neighbours, graph.nearby, graph.neighbours }
end)
