--- The swarm strategy gives each seed a few random kinds of faults. Most of them are set off by
--- unusual messages (sim.nemesis.ambush). It works with every program, and with every option except
--- --adversary.

local mixes = require "sim.explore.mixes"
local randoms = require "hearsay.random"

local MAELSTROM_SHARE = 0.06 -- the share of these seeds that use only Maelstrom's features

---@type sim.Strategy
return {
  name = "swarm",
  weight = { cheap = 12, moderate = 12, costly = 2 },
  conflicts = { "adversary" }, suits_challenge = true,
  faults = mixes.faults,
  draw = function(context)
    local is_maelstrom = context.plan.is_challenge
      or randoms.stream(context.seed, "Maelstrom"):unit() < MAELSTROM_SHARE
    local changes = mixes.draw_setting(context, { is_maelstrom = is_maelstrom })
    mixes.draw_faults(changes, context.seed,
      is_maelstrom and mixes.of_maelstrom(context.faults, context.plan) or context.faults)
    return mixes.finish(changes, context)
  end,
}
