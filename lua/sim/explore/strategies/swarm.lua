--- The style swarm. It suits every program and every option but --adversary.

local mixes = require "sim.explore.mixes"
local randoms = require "hearsay.random"

local MAELSTROM_SHARE = 0.06 -- of these seeds have only what Maelstrom has

---@type sim.Style
return {
  name = "swarm",
  help = "a few kinds of faults, mostly [set off by unusual messages]"
    .. "(faults.md#faults-that-messages-set-off), on 2 to 7 nodes",
  weight = { cheap = 12, moderate = 12, costly = 2 },
  conflicts = { "adversary" }, suits_challenge = true,
  faults = mixes.faults,
  draw = function(hand)
    local is_maelstrom = hand.plan.is_challenge
      or randoms.stream(hand.seed, "Maelstrom"):unit() < MAELSTROM_SHARE
    local drawn = mixes.draw_setting(hand, { is_maelstrom = is_maelstrom })
    mixes.draw_faults(drawn, hand.seed,
      is_maelstrom and mixes.of_maelstrom(hand.faults, hand.plan) or hand.faults)
    return mixes.finish(drawn, hand)
  end,
}
