--- The `power` fault is a kill that also discards the writes that a program has not synced. For a
--- script every kill does that, so explore uses this fault only for other programs.

local kill = require "sim.nemesis.faults.kill"
local lifecycle = require "sim.nemesis.lifecycle"
local record = require "sim.nemesis.record"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "a kill that also loses what was not synced to disk",
  strikes = "nodes", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  stopped = "killed", erases_memory = true,
  effect = { verb = "discarded", noun = "unsynced write", idle = "all data was synced" },
  begin = triggers.at_once(lifecycle.STOPS.power, { counts = "lost_writes" }),
  ambush = kill.ambush,
  adversary = "stopped",
  explore = { drawn = "with a disk", ambush_share = 0.8, engines = { "wasm", "supervised" },
    implies = "kill" },
  shrink = { simpler = "kill", nodes_of = triggers.nodes_of },
}
