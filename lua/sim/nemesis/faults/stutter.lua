--- The `stutter` fault makes a node read the same wall-clock times again and again. That exposes
--- ids that rely on the clock, which the single jump of `skew` hardly ever does.

local clocks = require "sim.nemesis.clocks"
local lists = require "sim.base.lists"
local record = require "sim.nemesis.record"
local skew = require "sim.nemesis.faults.skew"
local targets = require "sim.nemesis.targets"

local STEP = 0.01 -- seconds

---@type sim.Fault
return {
  help = "the wall clocks of some nodes step back by 10 ms every 10 ms, so they repeat readings",
  strikes = "clocks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  effect = skew.effect,
  begin = function(cluster, random, nodes)
    local world, steps, is_on = cluster.world, 1, true
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local restore, more = clocks.begin(clocks.WALL, cluster, group,
      lists.map(group, function() return -STEP end))
    local function step()
      if not is_on then
        return
      end
      steps = steps + 1
      for _, id in ipairs(group) do
        world:skew(id, -steps * STEP)
      end
      world:after(STEP, step)
    end
    local function finish()
      is_on = false
      restore()
    end
    world:after(STEP, step)
    return who .. " with clocks that repeat 10 ms", finish, nil, nil, more
  end,
  explore = { declared_share = 0.1, implies = "skew", skips_servers = true },
  shrink = { nodes_of = function(window) return window.struck end },
}
