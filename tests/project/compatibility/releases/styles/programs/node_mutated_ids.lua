-- Sorts and shortens node.ids and node.peers in place, and changes a topology.
--: nodes 4
--: n0 show
--: n3 show
local node = require "hearsay"
local topology = require "hearsay.topology"

local graph
node.on_init(function()
  table.sort(node.ids, function(a, b) return a > b end)
  table.remove(node.peers)
  graph = topology.line(node.ids)
  table.insert(graph[node.id], "extra")
end)
node.on("show", function()
  return { type = "show_ok", ids = node.ids, peers = node.peers, graph = graph }
end)
