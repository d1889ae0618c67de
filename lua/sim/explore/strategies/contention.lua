--- The strategy that looks for races between the clients of a user's workload. It has no faults,
--- which would only keep requests apart. Many clients have requests open at once, and a latency
--- widens the time for which a handler waits. Its runs are short, so a failure shrinks quickly.

local clock = require "sim.calibration.clock"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"

local SEEDS = 3
local RATE, SECONDS, OPERATIONS = 500, 3, 400
local LATENCY = 20 -- milliseconds
local COMPETING = 0.5 -- the share of operations that another one follows at once

---@type sim.Strategy
return {
  name = "contention", noun = "races without faults",
  opening = function() return SEEDS end,
  weight = {},
  is_scheduled = true, conflicts = { "rate", "concurrency" },
  faults = function() return {} end,
  why_not = function(plan)
    if plan.traits.has_sockets then
      return "servers get a dense load instead"
    end
    return not plan.traits.has_own_workload and "it is for workloads of your own" or nil
  end,
  draw = function(context)
    local changes = { ["node-count"] = plans.USUAL_NODES, rate = RATE, ["time-limit"] = SECONDS,
      operations = OPERATIONS, concurrency = { count = loads.MODEL_CLIENTS },
      contention = COMPETING, latency = LATENCY, ["latency-dist"] = "exponential" }
    clock.fit(context.traits.clock, changes)
    return changes
  end,
}
