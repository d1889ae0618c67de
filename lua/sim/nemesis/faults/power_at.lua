--- The `power-at` fault cuts a node's power at a disk call, such as between a write and its sync.

local lifecycle = require "sim.nemesis.lifecycle"
local record = require "sim.nemesis.record"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "a node loses power at a write, sync or rename",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  calls = triggers.CALLS, takes_file = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "stopped", noun = "node", idle = "the nodes made no such disk call" },
  begin = triggers.at_disk_call(lifecycle.STOPS.power),
  explore = { drawn = "for programs with a disk", engines = { "wasm", "supervised" },
    implies = "power" },
  shrink = { simpler = "power", nodes_of = triggers.nodes_of },
}
