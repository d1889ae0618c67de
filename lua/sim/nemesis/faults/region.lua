--- The `region` fault cuts the nodes of one region off from all other nodes.

local groups = require "sim.nemesis.groups"
local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"

---@type sim.Fault
return {
  help = "one region of --network is cut off from the others",
  strikes = "links", is_special = true,
  effect = partition.EFFECT,
  begin = function(cluster, random)
    local net = cluster.net
    local region = net.region_of[cluster.nodes[random:upto(#cluster.nodes)]]
    local outside = lists.filter(cluster.nodes, function(id) return net.region_of[id] ~= region end)
    if outside[1] then
      local grudge = partition.split(groups.of_region(region, cluster.nodes, net), outside)
      return partition.open_window(cluster, grudge, region .. " cut off")
    end
  end,
  why_not = function(layout)
    if not (layout.net and layout.net.regions[2]) then
      return "the fault region needs a network with regions, such as --network world"
    end
  end,
}
