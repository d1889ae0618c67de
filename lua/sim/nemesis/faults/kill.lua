--- The `kill` fault kills nodes and restarts them. That clears their memory, so by default explore
--- uses it only for nodes with a disk.

local lifecycle = require "sim.nemesis.lifecycle"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"
local triggers = require "sim.nemesis.triggers"

---@type sim.Aim
local function aim(random, nodes, message)
  local src, peer = message.src, message.peer
  return targets.pick(random, { { src }, { src }, { peer or src }, { src, peer }, nodes })
end

---@type sim.Fault
return {
  help = "nodes are killed, and restart with empty memory",
  strikes = "nodes", takes_nodes = true, maelstrom = "main branch", engines = record.ALL,
  stopped = "killed", erases_memory = true,
  effect = { verb = "killed", noun = "node" },
  begin = triggers.at_once(lifecycle.STOPS.kill),
  rank = 5,
  ambush = { aim = aim, blink_share = 0.6 },
  adversary = "stopped",
  explore = { drawn = "with a disk", ambush_share = 0.8 },
  shrink = { nodes_of = triggers.nodes_of },
}
