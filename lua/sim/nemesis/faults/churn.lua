--- The `churn` fault makes nodes leave at random times, and return without their memory.

local lifecycle = require "sim.nemesis.lifecycle"
local triggers = require "sim.nemesis.triggers"

---@type sim.Fault
return {
  help = "nodes join late, leave and return without their memory, at --churn-rate",
  strikes = "nodes", takes_nodes = true, is_lasting = true, is_special = true,
  erases_memory = true, repeats_setup = true,
  effect = { verb = "killed", noun = "node" },
  begin = triggers.at_random(lifecycle.STOPS.kill),
}
