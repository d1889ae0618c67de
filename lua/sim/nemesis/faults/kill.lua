--- The fault kill. It clears a node's memory, so explore draws it only for nodes with a disk.

local format = require "sim.base.format"
local record = require "sim.nemesis.record"
local stops = require "sim.nemesis.stops"
local targets = require "sim.nemesis.targets"

---@type sim.Aim
local function aim(random, nodes, message)
  local src, peer = message.src, message.peer
  return targets.pick(random, { { src }, { src }, { peer or src }, { src, peer }, nodes })
end

local stop = stops.for_a_while("kill", "killed",
  function(cluster, id) cluster.world:kill(id) end,
  function(cluster, id) cluster:restart(id) end)

---@type sim.Fault
return {
  help = "nodes are killed, and restart with empty memory",
  strikes = "nodes", takes_nodes = true, engines = record.ALL,
  stopped = "killed", erases_memory = true,
  effect = { verb = "killed", noun = "node" },
  begin = function(cluster, random, nodes)
    local before = stops.count_lost_writes(cluster)
    local text, finish, stopped, _, more = stop(cluster, random, nodes)
    local lost = stops.count_lost_writes(cluster) - before
    if lost > 0 then -- for a script, a kill is a power failure
      text = ("%s, and with it %s"):format(text, format.count(lost, "unsynced write"))
    end
    return text, finish, stopped, nil, more
  end,
  rank = 5,
  ambush = { aim = aim, blink_share = 0.6 },
  adversary = "stopped",
  explore = { drawn = "with a disk", ambush_share = 0.8 },
  shrink = { nodes_of = stops.nodes_of },
}
