--- The style small. Its findings are short, and Maelstrom could produce them.

local lists = require "sim.base.lists"
local mixes = require "sim.explore.mixes"
local variations = require "sim.explore.styles.variations"

local SEEDS = { cheap = 24, moderate = 3, costly = 0 } -- a slow program gets few seeds in all

---@type sim.Style
return {
  name = "small runs",
  help = "a short load on 2 to 5 nodes, with Maelstrom's network and its partitions",
  opening = function(plan, players) -- a script's variations take some of these seeds
    local is_shared = plan.traits.cost == "cheap" and lists.contains(players, variations)
    return SEEDS[plan.traits.cost] - (is_shared and variations.opening(plan, players) or 0)
  end,
  weight = {},
  conflicts = { "adversary" }, suits_challenge = true,
  faults = function(allowed, plan) return mixes.of_maelstrom(mixes.faults(allowed), plan) end,
  why_not = function(plan) return SEEDS[plan.traits.cost] == 0 and "each run is costly" or nil end,
  draw = function(hand)
    local drawn = mixes.draw_setting(hand, { is_small = true, is_maelstrom = true })
    mixes.draw_faults(drawn, hand.seed, hand.faults)
    return mixes.finish(drawn, hand, true)
  end,
}
