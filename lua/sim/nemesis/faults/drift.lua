--- The `drift` fault changes the rate of a node's clocks. Leases rely on clocks that run at about
--- the same rate, so explore uses this fault only when asked.

local clocks = require "sim.nemesis.clocks"
local lists = require "sim.base.lists"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

local RATES = { 0.5, 0.8, 1.25, 2 }

---@type sim.ClockFault
local CLOCK = { name = "drift", normal = 1, counted = "uses" }

---@type sim.Fault
return {
  help = "the clocks and timers of a node run at half to twice their rate",
  strikes = "clocks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  effect = { verb = "changed", noun = "timing",
    idle = "the node neither read a clock nor had a timer meanwhile" },
  begin = function(cluster, random, nodes)
    local one = { targets.pick(random, cluster.nodes) }
    -- `one` is drawn even if --faults names the nodes, so that the random stream gives the same
    -- rate either way.
    local rate = targets.pick(random, RATES)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes or one)
    local finish, more = clocks.begin(CLOCK, cluster, group,
      lists.map(group, function() return rate end))
    return ("%s with clocks at %g times their rate"):format(who, rate), finish, nil, nil, more
  end,
  shrink = { nodes_of = function(window) return window.struck end },
}
