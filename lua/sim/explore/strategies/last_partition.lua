--- The strategy with the hardest partition that Maelstrom can make: its longest partition, just
--- before the final reads. No later request repairs a loss, and retry back-offs have had time to
--- grow. It suits Maelstrom's workloads whose nodes must catch up, and is not used for servers.

local lists = require "sim.base.lists"
local mixes = require "sim.explore.mixes"

local SECONDS = 20
local NODES = { 5, 3, 2 } -- the cluster size of each run
local RATE = 10 -- operations a second

---@type sim.Strategy
return {
  name = "last partition", noun = "partition of 20 s at the end of the load",
  weight = {}, borrows = { first = 0, step = 2, count = #NODES },
  is_scheduled = true, suits_challenge = true, conflicts = { "time-limit" },
  faults = function(allowed)
    return lists.filter(mixes.faults(allowed), function(name) return name == "partition" end)
  end,
  why_not = function(plan, names)
    local traits = plan.traits
    if not (traits.is_maelstroms and (traits.has_final_reads or traits.needs_converge)) then
      return "the workload does not need it"
    elseif not traits.has_peers then
      return "the nodes exchanged no messages"
    end
    return not names[1] and "its faults are all off" or nil
  end,
  draw = function(context)
    return { ["node-count"] = NODES[context.index + 1], rate = RATE, ["time-limit"] = SECONDS,
      faults = { { name = "partition", from = 0, to = SECONDS } } }
  end,
}
