--- The `stuck-disk` fault makes syncs hang. Unlike in a pause, the node's other work continues,
--- such as its heartbeats.

local disks = require "sim.nemesis.disks"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

---@type sim.Fault
return {
  help = "a sync returns only when the fault ends",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  takes_file = true,
  effect = { verb = "held", noun = "sync", idle = "the nodes synced nothing meanwhile" },
  begin = function(cluster, random, nodes, _, file)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local window = disks.open(cluster, group,
      { calls = { "sync" }, file = file, outcome = "hangs" })
    return window:results(function(names)
      return ("syncs%s hang at %s"):format(names and " of " .. names or "", who)
    end)
  end,
  explore = { drawn = "for programs with a disk", engines = { "wasm", "supervised" } },
  shrink = { simpler = false, nodes_of = disks.nodes_of },
}
