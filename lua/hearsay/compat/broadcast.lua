--- The broadcast node behind the scripts in compat/variants, which were challenges in release
--- 94863cd.
-- @module hearsay.compat.broadcast

local gossip = require "hearsay.gossip"
local node = require "hearsay"
local topology = require "hearsay.topology"

---@param options table the options for gossip.start
---@param graph? string the name of a topology; by default, the `topology` message decides
return function(options, graph)
  local spread = gossip.start(options)

  node.on_init(function()
    if graph then
      spread.neighbours = topology.build(graph, node.ids)[node.id]
    end
  end)

  node.on("topology", function(msg)
    if not (graph or options.topology) then
      spread.neighbours = topology.neighbours(msg, node.id)
    end
    return { type = "topology_ok" }
  end)

  node.on("broadcast", { message = "any" }, function(msg)
    spread:add(msg.body.message)
    return { type = "broadcast_ok" }
  end)

  node.on("read", function()
    return { type = "read_ok", messages = spread.values }
  end)
end
