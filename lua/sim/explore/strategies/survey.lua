--- The strategy that repeats a failed calibration run, so that its failure is reported and shrunk
--- like any other.

local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"

---@type sim.Strategy
return {
  name = "survey",
  opening = function() return 1 end,
  weight = {},
  suits_challenge = true, opens_any_search = true,
  faults = function() return {} end,
  why_not = function(plan)
    local failing = plan.traits.failing
    local kill = lists.find(plan.faults, function(fault) return fault.name == "kill" end)
    if not failing then
      return "no calibration run failed"
    end
    return failing.faults and kill and kill.why_off or nil
  end,
  is_promising = function() return true end,
  draw = function(context)
    local changes = { ["node-count"] = plans.USUAL_NODES, args = {} }
    for name, value in pairs(context.traits.failing) do
      changes[name] = value or nil
    end
    return changes
  end,
}
