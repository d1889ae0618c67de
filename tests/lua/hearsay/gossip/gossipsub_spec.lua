-- The meshes of gossipsub settle, also if a node has more neighbours than its mesh may have.

local gossip_lab = dofile("tests/lua/hearsay/gossip/gossip_lab.lua")

-- The seconds in which a value must reach all nodes. In the tree, it also needs an announcement.
for graph, seconds in pairs({ star = 0.1, total = 0.1, tree20 = 1.2 }) do
  it("gossipsub rests on the graph " .. graph .. ", and still spreads a value", function()
    local g = gossip_lab.start("gossipsub", { nodes = 25, graph = graph, latency = 10 })
    g:run(30)
    g:sent()
    g:run(60)
    assert.same({}, g:sent())
    g:add("n24")
    g:settle(seconds)
  end)
end
