--- The `flip-bit` fault corrupts a file. It finds programs that store data without a checksum.

local damage = require "sim.nemesis.damage"
local record = require "sim.nemesis.record"

---@type sim.Fault
return {
  help = "a node restarts with one bit of a file on its disk flipped",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  takes_file = true,
  stopped = "killed", erases_memory = true,
  effect = damage.EFFECT,
  begin = damage.of_file("flip", "a bit flips in %s"),
  -- Without `nodes_of`, the shrinker never names the damaged nodes in --faults. So the fault picks
  -- them anew in a smaller cluster, and still damages only a minority.
  shrink = { simpler = false },
}
