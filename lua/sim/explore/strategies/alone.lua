--- The strategy that runs a single node. Many programs fail only when they are alone, so this
--- strategy gets its first seed after larger clusters have been searched. Its faults are those of
--- swarm. If a single node fails, the search prints the failure and goes on with larger clusters.

local swarm = require "sim.explore.strategies.swarm"

---@type sim.Strategy
return {
  name = "one node alone",
  noun = "run on one node alone",
  weight = { cheap = 2, moderate = 2, costly = 1 }, is_late = true,
  conflicts = swarm.conflicts, suits_challenge = true,
  faults = swarm.faults,
  why_not = function(plan)
    local counts = plan.node_counts
    return not (counts[1] == 1 and counts[2]) and "the number of nodes is fixed" or nil
  end,
  draw = function(context)
    local changes = swarm.draw(context)
    changes["node-count"] = 1
    return changes
  end,
}
