--- The `crash` fault kills nodes, and never restarts them.

local lifecycle = require "sim.nemesis.lifecycle"
local lists = require "sim.base.lists"
local triggers = require "sim.nemesis.triggers"

local CRASHED = 0.2 -- the share of the nodes to kill, unless --faults names them

---@type sim.Choose
local function choose(all, random, nodes)
  local count = math.max(1, math.floor(CRASHED * #all + 0.5))
  local ids = nodes or table.move(random:shuffle(lists.append({}, all)), 1, count, 1, {})
  return ids, nodes and nodes["name"] or #ids <= 3 and table.concat(ids, ", ") or #ids .. " nodes"
end

---@type sim.Fault
return {
  help = "a fifth of the nodes are killed, and never restart",
  strikes = "nodes", takes_nodes = true, is_lasting = true, is_permanent = true, is_special = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "killed", noun = "node" },
  begin = triggers.at_once(lifecycle.STOPS.crash, { choose = choose }),
  shrink = { nodes_of = triggers.nodes_of },
}
