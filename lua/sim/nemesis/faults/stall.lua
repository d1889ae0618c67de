--- The `stall` fault briefly stops single threads of a native program. A busy machine does that
--- too, so this fault can also happen under Maelstrom.

local activity = require "sim.nemesis.activity"
local overlap = require "sim.nemesis.overlap"
local targets = require "sim.nemesis.targets"

local STALLS = { 4, 16, 64 } -- one in this many writes stalls its thread

---@type sim.Fault
return {
  help = "individual threads of a native program wait for up to 250 ms, while the others run",
  strikes = "threads", takes_nodes = true, is_special = true, maelstrom = "by chance",
  engines = { "supervised" },
  effect = { verb = "stalled", noun = "call", idle = "it delayed no call" },
  begin = function(cluster, random, nodes)
    local group, one_in, releases = nodes or cluster.nodes, targets.pick(random, STALLS), {}
    for i, id in ipairs(group) do
      cluster.world:stall(id, one_in)
      releases[i] = overlap.hold(cluster, "stall " .. id, one_in)
    end
    local who = nodes and table.concat(nodes, ", ") or "all nodes"
    return ("threads of %s stall at 1 write in %d"):format(who, one_in), function()
      for i, id in ipairs(group) do
        cluster.world:stall(id, releases[i]() or 0)
      end
    end, nil, nil, { struck = group, effects = activity.counter(cluster, group, "stalls") }
  end,
  explore = { own_share = 0.6 },
}
