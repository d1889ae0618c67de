--- The `one-way` fault is a partition in one direction: some nodes can send but not receive.

local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

---@type sim.Fault
return {
  help = "some nodes can send but not receive",
  strikes = "links", takes_nodes = true, engines = record.ALL,
  effect = partition.EFFECT,
  begin = function(cluster, random, nodes)
    local deaf, text = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    if #deaf == #cluster.nodes then -- at least one node must stay outside the group
      text = "all but " .. table.remove(deaf)
    end
    if #deaf == 0 then
      return nil
    end
    local unheard, grudge = targets.others(cluster.nodes, deaf), {}
    for _, id in ipairs(deaf) do
      grudge[id] = unheard
    end
    return partition.open_window(cluster, grudge, text .. " cannot receive")
  end,
  rank = 3,
  ambush = { aim = targets.either_end },
  adversary = "deaf",
  explore = { drawn = "always", ambush_share = 0.2 },
  shrink = {
    nodes_of = function(window, nodes)
      return lists.filter(nodes, function(id) return window.cut[id] end)
    end,
  },
}
