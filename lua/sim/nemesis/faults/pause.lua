--- The `pause` fault freezes nodes. Messages to a frozen node wait until it resumes.

local record = require "sim.nemesis.record"
local stops = require "sim.nemesis.stops"
local targets = require "sim.nemesis.targets"

---@type sim.Fault
return {
  help = "nodes freeze for a while, and then continue",
  strikes = "nodes", takes_nodes = true, maelstrom = "main branch", engines = record.ALL,
  stopped = "paused",
  effect = { verb = "paused", noun = "node" },
  begin = stops.for_a_while("pause", "paused",
    function(cluster, id) cluster.world:pause(id) end,
    function(cluster, id)
      if cluster.world:is_running(id) then
        cluster.world:resume(id)
      end
    end),
  rank = 4,
  ambush = { aim = targets.either_end },
  adversary = "stopped",
  explore = { drawn = "always", ambush_share = 0.5 },
  shrink = { nodes_of = stops.nodes_of },
}
