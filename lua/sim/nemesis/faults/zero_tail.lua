--- The `zero-tail` fault is a power failure after a file's new size has reached the disk, but
--- before its new bytes have. The end of the file then reads as zeros.

local lifecycle = require "sim.nemesis.lifecycle"
local record = require "sim.nemesis.record"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "like `power-at`, but the lost appends read as zeros",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  calls = triggers.CALLS, takes_file = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "zeroed the end of", noun = "file",
    idle = "no append was unsynced, so it acted like power-at" },
  begin = triggers.at_disk_call(lifecycle.STOPS.zeros),
  shrink = { simpler = "power", nodes_of = triggers.nodes_of },
}
