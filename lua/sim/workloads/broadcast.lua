--- Workload broadcast: every node learns each value that one node was given.
-- @module sim.workloads.broadcast

local declared = require "sim.graph.declared"
local graphs = require "sim.graph"
local schema = require "sim.base.schema"
local set = require "sim.workloads.set"

local broadcast = set.new("broadcast", "value", {
  broadcast = {
    value = schema.any,
    request = function(message) return { message = message } end,
    reply = {},
  },
  read = { reply = { messages = schema.list(schema.any) }, is_read = true },
})

broadcast.replies = { topology = {} }
broadcast.has_topology = true

function broadcast.setup(opts, cluster)
  local graph
  local function neighbours()
    graph = graph or opts.layout and opts.layout:neighbours() -- only a run has a layout
      or graphs.build(opts.topology, opts.nodes, opts.seed).neighbours
    return graph
  end
  local topology_for = cluster and cluster:share("topology", neighbours, opts.topology == "total")
    or neighbours
  local shape = cluster and declared.given_shape(cluster, neighbours, opts.topology == "total")
  return function(id)
    local body = { type = "topology", topology = topology_for(id) }
    if shape and cluster.is_script(id) then
      body.shape = shape
    end
    return body
  end
end

return broadcast
