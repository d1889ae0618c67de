--- The `new-disk` fault restarts a node on an empty disk. Messages from before the restart still
--- arrive afterwards.

local damage = require "sim.nemesis.damage"
local disks = require "sim.nemesis.disks"
local earlier_incarnation = require "sim.nemesis.earlier_incarnation"
local lists = require "sim.base.lists"
local stops = require "sim.nemesis.stops"
local tolerances = require "sim.nemesis.tolerances"

---@param cluster table
---@param id string
local function replace(cluster, id)
  local world, restart = cluster.world, stops.take_away(cluster, id)
  local named = tolerances.replaceable_files(world)[id]
  for _, name in ipairs(named and { named } or world:files(id)) do
    world:file(id, name, false)
  end
  cluster:record(id, "disk damaged")
  restart()
end

-- Whether a disk may be replaced yet. A script may declare which of its files it can afford to
-- lose. In that case, the fault waits until every node has declared its file.
---@param cluster table
---@return boolean
local function is_ready(cluster)
  local files = tolerances.replaceable_files(cluster.world)
  return not lists.contains(tolerances.faults(cluster.world), "new-disk")
    or not lists.find(cluster.nodes, function(id) return not files[id] end)
end

---@type sim.Fault
return {
  help = "a node restarts on an empty disk, up to three times. Messages from before the restart "
    .. "arrive late, or twice",
  strikes = "disks", takes_nodes = true, is_special = true, engines = { "lua" },
  stopped = "killed", erases_memory = true, copies_messages = true,
  effect = { verb = "replaced", noun = "disk",
    idle = "it needs at least 3 nodes that have joined their group, unless --faults names a node" },
  begin = function(cluster, random, nodes)
    local ids = nodes or is_ready(cluster) and damage.draw_node(cluster, random) or {}
    ids = lists.filter(ids, function(id) return cluster.world:files(id)[1] end)
    local all, count = {}, 0
    for i, id in ipairs(ids) do
      disks.of(cluster, id).has_lost_data = true
      all[i] = earlier_incarnation.start(cluster, id, random, function() replace(cluster, id) end)
    end
    local text = ids[1] and "new disks at " .. table.concat(ids, ", ") or "no disk to replace"
    return text, function()
      for _, incarnations in ipairs(all) do
        incarnations:stop()
        count = count + incarnations.count
      end
    end, ids[1] and ids, nil, { effects = function() return count end }
  end,
  explore = { declared_share = 0.25 },
  -- Without `nodes_of`, the shrinker never names the damaged nodes in --faults. So the fault picks
  -- them anew in a smaller cluster, and still damages only a minority.
  shrink = { simpler = false },
}
