--- The fault skew. A process in real time has the clock of this machine, and cannot have it.

local overlap = require "sim.nemesis.overlap"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

local SKEW = 120 -- seconds at most

---@type sim.Fault
return {
  help = "the wall clocks of some nodes jump, in either direction, and back",
  strikes = "clocks", takes_nodes = true, engines = record.VIRTUAL,
  effect = { verb = "moved", noun = "clock" },
  begin = function(cluster, random, nodes)
    local group, text = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local releases = {}
    for i, id in ipairs(group) do
      local offset = (2 * random:unit() - 1) * SKEW
      cluster.world:skew(id, offset)
      releases[i] = overlap.hold(cluster, "skew " .. id, offset)
    end
    return text .. " with wrong clocks", function()
      for i, id in ipairs(group) do
        cluster.world:skew(id, releases[i]() or 0)
      end
    end, nil, nil, { struck = group, effects = function() return #group end }
  end,
  rank = 13,
  explore = { drawn = "always" },
}
