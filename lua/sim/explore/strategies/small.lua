--- The style small. Its findings are short, and Maelstrom could produce them.

local mixes = require "sim.explore.mixes"
local slow = require "sim.explore.strategies.slow"
local variations = require "sim.explore.strategies.variations"

local SEEDS = { cheap = 24, moderate = 3, costly = 0 } -- a slow program gets few seeds in all

---@type sim.Strategy
return {
  name = "small runs",
  help = "a short load on 2 to 5 nodes, with Maelstrom's network and its partitions",
  opening = function(plan, enabled) -- slow timers and a script's variations take some of the seeds
    local count = SEEDS[plan.traits.cost]
    for _, strategy in ipairs(enabled) do
      if strategy == slow or strategy == variations and plan.traits.cost == "cheap" then
        count = count - strategy.opening(plan, enabled)
      end
    end
    return count
  end,
  weight = {},
  conflicts = { "adversary" }, suits_challenge = true,
  faults = function(allowed, plan) return mixes.of_maelstrom(mixes.faults(allowed), plan) end,
  why_not = function(plan) return SEEDS[plan.traits.cost] == 0 and "each run is costly" or nil end,
  draw = function(context)
    local changes = mixes.draw_setting(context, { is_small = true, is_maelstrom = true })
    mixes.draw_faults(changes, context.seed, context.faults)
    return mixes.finish(changes, context, true)
  end,
}
