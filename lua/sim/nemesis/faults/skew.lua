--- The `skew` fault shifts wall clocks. It needs virtual time, since a process that runs in real
--- time reads the machine's own clock.

local clocks = require "sim.nemesis.clocks"
local lists = require "sim.base.lists"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

local SKEW = 120 -- the largest offset, in seconds

---@type sim.Fault
return {
  help = "the wall clocks of some nodes jump ahead or behind, until the fault ends",
  strikes = "clocks", takes_nodes = true, engines = record.VIRTUAL,
  effect = { verb = "changed", noun = "clock reading",
    idle = "no node read its wall clock meanwhile" },
  begin = function(cluster, random, nodes)
    local group, text = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local offsets = lists.map(group, function() return (2 * random:unit() - 1) * SKEW end)
    local finish, more = clocks.begin(clocks.WALL, cluster, group, offsets)
    return text .. " with wrong clocks", finish, nil, nil, more
  end,
  rank = 13,
  explore = { drawn = "always" },
}
