--- The `slow-disk` fault makes syncs slow. Data then stays unsynced for longer, so a kill is more
--- likely to lose it.

local activity = require "sim.nemesis.activity"
local overlap = require "sim.nemesis.overlap"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

local SYNC_TIME = 0.1 -- seconds

---@type sim.Fault
return {
  help = "a sync takes 100 ms on the disks of some nodes",
  strikes = "disks", takes_nodes = true, is_special = true, maelstrom = "by chance",
  engines = record.VIRTUAL,
  effect = { verb = "slowed", noun = "sync", idle = "the nodes synced nothing meanwhile" },
  begin = function(cluster, random, nodes)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local releases = {}
    for i, id in ipairs(group) do
      cluster.world:sync_time(id, SYNC_TIME)
      releases[i] = overlap.hold(cluster, "slow-disk " .. id, SYNC_TIME)
    end
    return ("a sync takes %g ms at %s"):format(SYNC_TIME * 1000, who), function()
      for i, id in ipairs(group) do
        cluster.world:sync_time(id, releases[i]())
      end
    end, nil, nil, { struck = group, effects = activity.counter(cluster, group, "syncs") }
  end,
  adversary = "slow",
  explore = { drawn = "by the adversary", implies = "kill" },
  shrink = { simpler = false },
}
