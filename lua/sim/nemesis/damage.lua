--- Code that the `flip-bit` and `cut-file` faults share. They damage a file and restart the node at
--- once, so that the node reads the damaged file.

local disks = require "sim.nemesis.disks"
local files = require "sim.nemesis.files"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

local damage = {
  --- The words with which reports count the damaged files, and explain a count of 0.
  EFFECT = { verb = "damaged", noun = "file",
    idle = "it needs a file that has reached the disk, and at least 3 nodes unless --faults names "
      .. "a node" },
}

local FILES, BITS = 1 << 16, 1 << 35 -- see struct disk_damage

--- Picks a random node to damage, such that only a minority of each role ever loses data in a run.
--- Returns a list of that node, or an empty list if no node qualifies.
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
    if lists.contains(cluster.nodes, role.nodes[1]) then -- a spared role is not in cluster.nodes
      lists.append(allowed, #damaged < (#role.nodes - 1) // 2 and role.nodes or damaged)
    end
  end
  return { random:shuffle(allowed)[1] }
end

--- Returns the `begin` function of a fault that damages one file on each of its nodes.
---@param kind "flip"|"cut"
---@param text string the format of the fault's description; %s becomes the damaged files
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
