--- The `kill-at` fault kills a node at a disk call, such as between a write and the rename that
--- follows it.

local lifecycle = require "sim.nemesis.lifecycle"
local record = require "sim.nemesis.record"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "a node is killed at a write, sync or rename",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  calls = triggers.CALLS, takes_file = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "stopped", noun = "node", idle = "the nodes made no such disk call" },
  begin = triggers.at_disk_call(lifecycle.STOPS.kill),
  explore = { drawn = "for programs with a disk", engines = { "wasm", "supervised" },
    implies = "kill" },
  shrink = { simpler = "kill", nodes_of = triggers.nodes_of },
}
