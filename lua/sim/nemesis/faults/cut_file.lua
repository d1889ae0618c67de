--- The fault cut-file. It finds programs that take lost data for a torn write.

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
  shrink = { simpler = false }, -- without named nodes, it keeps to a minority in a smaller cluster
}
