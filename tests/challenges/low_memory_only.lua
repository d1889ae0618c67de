-- A fault as low-memory, but it restarts no node. So the nodes must recover by themselves.

local targets = require "sim.nemesis.targets"

return {
  strikes = "nodes", engines = { "lua" }, stopped = "short of memory",
  begin = function(cluster, random)
    local ids, who = targets.draw(cluster.nodes, random)
    local one_in = math.floor(20 * 50 ^ random:unit())
    for _, id in ipairs(ids) do
      cluster.world:low_memory(id, one_in)
    end
    return ("one allocation in %d fails at %s"):format(one_in, who), function()
      for _, id in ipairs(ids) do
        cluster.world:low_memory(id, 0)
      end
    end, ids
  end,
}
