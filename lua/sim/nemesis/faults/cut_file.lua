--- The `cut-file` fault truncates a file. It finds programs that mistake lost data for a torn
--- write.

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
  -- Without `nodes_of`, the shrinker never names the damaged nodes in --faults. So the fault picks
  -- them anew in a smaller cluster, and still damages only a minority.
  shrink = { simpler = false },
}
