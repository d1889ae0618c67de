--- The fault crash: a kill without a restart.

local lists = require "sim.base.lists"
local stops = require "sim.nemesis.stops"

local CRASHED = 0.2 -- of the nodes, unless they are named

---@type sim.Fault
return {
  help = "a fifth of the nodes are killed, and never restart",
  strikes = "nodes", takes_nodes = true, is_lasting = true, is_permanent = true, is_special = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "killed", noun = "node" },
  begin = function(cluster, random, nodes)
    local count = math.max(1, math.floor(CRASHED * #cluster.nodes + 0.5))
    local ids = nodes and lists.append({}, nodes)
      or table.move(random:shuffle(lists.append({}, cluster.nodes)), 1, count, 1, {})
    local running = lists.filter(ids, function(id) return cluster.world:is_running(id) end)
    for _, id in ipairs(ids) do
      stops.take_away(cluster, id)
    end
    local who = nodes and nodes["name"] or #ids <= 3 and table.concat(ids, ", ") or #ids .. " nodes"
    return who .. " gone for good", function() end, ids, nil,
      { effects = function() return #running end }
  end,
  shrink = { nodes_of = stops.nodes_of },
}
