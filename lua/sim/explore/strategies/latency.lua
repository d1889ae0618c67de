--- The strategy that adds latency to a challenge that has none. Without latency, each request
--- finishes before the next begins, which hides races. A wrong result in these runs gets only the
--- mark "!", since the challenge itself would not show it. A slow result passes. The runs are
--- otherwise those of swarm, and servers do not get them.

local swarm = require "sim.explore.strategies.swarm"

local LATENCIES = { 20, 5, 50 } -- milliseconds; the runs cycle through these
local BUSY_RATE, BUSY_SECONDS = 100, 3

---@type sim.Strategy
return {
  name = "added latency",
  weight = {}, borrows = { first = 1, step = 8 },
  conflicts = swarm.conflicts, suits_challenge = true, overrides = "latency",
  faults = swarm.faults,
  why_not = function(plan)
    return not plan.adds_latency and "only a challenge without latency needs it" or nil
  end,
  draw = function(context)
    local changes = swarm.draw(context)
    changes.latency = LATENCIES[context.index % #LATENCIES + 1]
    if context.index % 2 == 0 then -- every other run has a high rate, so that requests overlap
      changes.rate, changes["time-limit"] = math.min(BUSY_RATE, context.plan.max_rate), BUSY_SECONDS
    end
    return changes
  end,
}
