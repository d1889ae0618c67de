--- Workload broadcast: every node learns each value that one node was given.
-- @module sim.workloads.broadcast

local schema = require "sim.schema"
local set = require "sim.workloads.set"
local topology = require "hearsay.topology"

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

function broadcast.setup(opts)
  local graph = topology.build(opts.topology, opts.nodes)
  return function()
    return { type = "topology", topology = graph }
  end
end

return broadcast
