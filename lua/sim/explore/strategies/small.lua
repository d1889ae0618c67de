--- The strategy of short runs on a few nodes. It uses Maelstrom's network, and by default only its
--- faults, so a failure is easy to read and can also happen under Maelstrom.

local contention = require "sim.explore.strategies.contention"
local mixes = require "sim.explore.mixes"
local services = require "sim.explore.strategies.services"
local slow = require "sim.explore.strategies.slow"
local variations = require "sim.explore.strategies.variations"

-- How many small runs start a search, by the cost of a run. A slow program gets fewer, since its
-- whole search has time for only a few seeds.
local SEEDS = { cheap = 24, moderate = 3, costly = 0 }

---@type sim.Strategy
return {
  name = "small runs",
  -- Subtract the first seeds of `slow timers` and `services`, and for a script those of
  -- `contention` and `variations`, so that they do not delay the rest of the search.
  opening = function(plan, enabled)
    local count = SEEDS[plan.traits.cost]
    for _, strategy in ipairs(enabled) do
      if strategy == slow or strategy == services
        or (strategy == contention or strategy == variations) and plan.traits.cost == "cheap" then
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
