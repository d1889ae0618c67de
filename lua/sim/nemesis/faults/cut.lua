--- The `cut` fault cuts the links between two groups of nodes. Unlike in a partition, the groups
--- may still reach each other through other nodes. A group may also name a declared service, which
--- is then unreachable but keeps its state.

local links = require "sim.nemesis.links"
local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"
local targets = require "sim.nemesis.targets"

---@type sim.Aim
local function aim(random, nodes, message)
  local id, share = targets.mostly_sender(random, message), targets.pick(random, { 1, 1, 0.5 })
  local others = lists.filter(targets.others(nodes, { id }), function()
    return random:unit() < share
  end)
  return others[1] and { id }, others
end

---@type sim.Fault
return {
  help = "some links are cut, and the others still work",
  strikes = "links", takes_nodes = true, takes_others = true, takes_services = "declared",
  needs_traffic = true, variant_of = "partition",
  effect = partition.EFFECT,
  begin = function(cluster, random, nodes, others)
    local left, right = links.ends(cluster, random, nodes, others)
    if not nodes and #right > 1 then
      table.remove(right, random:upto(#right))
    end
    if right[1] then
      local grudge, text = partition.split(left, right)
      return partition.open_window(cluster, grudge, text)
    end
  end,
  rank = 2,
  ambush = { aim = aim },
  adversary = "cut",
  explore = { drawn = "always", ambush_share = 0.8 },
}
