--- The `term` fault stops a server as systemd or Docker does: with SIGTERM, and later SIGKILL.

local lifecycle = require "sim.nemesis.lifecycle"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "servers get SIGTERM, then SIGKILL after 10 s or when the fault ends, and restart",
  strikes = "nodes", takes_nodes = true, is_special = true,
  engines = { "supervised" }, needs_servers = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "stopped", noun = "node" },
  begin = triggers.at_once(lifecycle.STOPS.term),
  explore = { drawn = "with a disk", implies = "kill", needs_grace = true },
  shrink = { simpler = "kill", nodes_of = triggers.nodes_of },
}
