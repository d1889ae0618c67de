--- The `full-disk` fault makes writes fail for a while if they need a new block.

local disks = require "sim.nemesis.disks"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

---@type sim.Fault
return {
  help = "the disk is full: writes that need a new block fail with `ENOSPC`",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  stopped = "killed", erases_memory = true,
  effect = { verb = "refused", noun = "write", idle = "no file needed another block meanwhile" },
  begin = function(cluster, random, nodes)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local window = disks.open(cluster, group,
      { calls = { "append" }, outcome = "full", excuses = true })
    return window:results(function(names)
      return ("the disk is full at %s%s"):format(who,
        names and ", with no room for " .. names or "")
    end)
  end,
  shrink = { simpler = false, nodes_of = disks.nodes_of },
}
