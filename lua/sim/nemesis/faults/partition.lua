--- The `partition` fault splits the network. It is the only fault that Maelstrom 0.2.4 has.
--- sim.nemesis.partition chooses how the nodes are split.

local lists = require "sim.base.lists"
local partition = require "sim.nemesis.partition"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

---@type sim.Aim
local function aim(random, nodes, message)
  local id = targets.mostly_sender(random, message)
  if #nodes > 3 and random:unit() < 0.3 then
    return { id, targets.pick(random, targets.others(nodes, { id })) }
  end
  return { id }
end

---@param window sim.Window
---@param nodes string[]
---@return string[]? # the nodes of the smaller side; nil unless the partition has exactly two sides
local function smaller_side(window, nodes)
  local cut = assert(window.cut)
  local far = cut[nodes[1]] or {}
  local near = targets.others(nodes, far)
  for _, id in ipairs(nodes) do
    local other_side = lists.contains(far, id) and near or far
    local unheard = lists.filter(other_side, function(other)
      return lists.contains(cut[id] or {}, other)
    end)
    if #unheard ~= #other_side or #unheard ~= #(cut[id] or {}) then
      return nil
    end
  end
  return #near <= #far and near or far
end

---@type sim.Fault
return {
  help = "some nodes cannot reach each other, as in Maelstrom",
  strikes = "links", takes_nodes = true, maelstrom = "nemesis", engines = record.ALL,
  effect = partition.EFFECT,
  begin = function(cluster, random, nodes)
    local grudge, text
    if nodes then
      grudge, text = partition.split(nodes, targets.others(cluster.nodes, nodes))
    else
      grudge, text = partition.draw(cluster.nodes, random)
    end
    for _, unheard in pairs(grudge) do
      if unheard[1] then
        return partition.open_window(cluster, grudge, text)
      end
    end
  end,
  why_not_on = function(chosen, nodes)
    if not targets.others(nodes, chosen)[1] then
      return "a partition needs a node on the other side; leave one out"
    end
  end,
  rank = 1,
  ambush = { aim = aim, is_exclusive = true }, -- Maelstrom has one partition at a time
  explore = { drawn = "always", ambush_share = 0.2 },
  shrink = { simpler = false, nodes_of = smaller_side },
}
