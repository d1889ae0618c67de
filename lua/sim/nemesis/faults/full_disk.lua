--- The fault full-disk: files cannot grow for a while.

local disks = require "sim.nemesis.disks"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

---@type sim.Fault
return {
  help = "writes that make a file longer fail with `ENOSPC`",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  stopped = "killed", erases_memory = true,
  effect = { verb = "refused", noun = "write", idle = "no file grew meanwhile" },
  begin = function(cluster, random, nodes)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local window = disks.open(cluster, group,
      { calls = { "append" }, outcome = "full", excuses = true })
    return "the disk is full at " .. who, function() window:close() end, nil, nil,
      window:details()
  end,
  shrink = { simpler = false, nodes_of = disks.nodes_of },
}
