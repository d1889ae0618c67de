--- The fault cut-file truncates a file. It finds programs that mistake lost data for a torn write.

local damage = require "sim.nemesis.damage"
local record = require "sim.nemesis.record"

---@type sim.Fault
return {
  help = "a node restarts with a file on its disk truncated",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  takes_file = true,
  stopped = "killed", erases_memory = true,
  effect = damage.EFFECT,
  begin = damage.of_file("cut", "the end of %s is lost"),
  -- There is no nodes_of: with its nodes unnamed, the fault still damages only a minority when the
  -- shrinker makes the cluster smaller.
  shrink = { simpler = false },
}
