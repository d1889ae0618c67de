--- The `rolling-term` fault restarts servers one after another with SIGTERM, as a deployment does.

local lifecycle = require "sim.nemesis.lifecycle"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "a rolling restart: each server gets `term`, and the next follows 2 s after it restarts",
  strikes = "nodes", takes_nodes = true, is_special = true,
  engines = { "supervised" }, needs_servers = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "restarted", noun = "node" },
  begin = triggers.in_turn(lifecycle.STOPS.term),
  explore = { drawn = "with a disk", implies = "term", needs_grace = true },
  shrink = { simpler = "term", nodes_of = triggers.nodes_of },
}
