--- What the faults share that damage a file. The node restarts at once, so that it reads the file.

local disks = require "sim.nemesis.disks"
local files = require "sim.nemesis.files"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

local damage = {
  --- For a fault's `effect`.
  EFFECT = { verb = "damaged", noun = "file",
    idle = "it needs a file that has reached the disk, and at least 3 nodes unless --faults names "
      .. "a node" },
}

local FILES, BITS = 1 << 16, 1 << 35 -- see struct disk_damage

--- Draws one node, such that only a minority of its role ever loses data in a run.
---@param cluster table
---@param random table
---@return string[]
function damage.draw_node(cluster, random)
  local function was_damaged(id)
    return disks.of(cluster, id).was_damaged or disks.of(cluster, id).has_lost_data
  end
  local allowed = {}
  for _, role in ipairs(cluster.servers and cluster.servers.roles or { cluster }) do
    local damaged = lists.filter(role.nodes, was_damaged)
    if lists.contains(cluster.nodes, role.nodes[1]) then -- or else it is spared
      lists.append(allowed, #damaged < (#role.nodes - 1) // 2 and role.nodes or damaged)
    end
  end
  return { random:shuffle(allowed)[1] }
end

--- Returns the `begin` of such a fault.
---@param kind "flip"|"cut"
---@param text string for its description, with a place for the files
---@return sim.Begin
function damage.of_file(kind, text)
  return function(cluster, random, nodes, _, pattern)
    local world, ids, names = cluster.world, json.array(), {}
    local file, bit = random:upto(FILES) - 1, random:upto(BITS) - 1
    for _, id in ipairs(nodes or damage.draw_node(cluster, random)) do
      local path = world:is_running(id) and world:damage_disk(id, kind, file, bit, pattern)
      if path then
        disks.of(cluster, id).was_damaged = true
        cluster:record(id, "disk damaged")
        table.insert(ids, id)
        table.insert(names, ("%s of %s"):format(files.describe({ path }), id))
      end
    end
    local window = disks.open(cluster, ids, { calls = {}, excuses = true })
    for _, id in ipairs(ids) do
      local restart = window:take_away(id, "killed")
      restart()
    end
    return ids[1] and text:format(table.concat(names, ", ")) or "no file to damage",
      function() window:close() end, nil, nil, window:details(function() return #ids end)
  end
end

return damage
