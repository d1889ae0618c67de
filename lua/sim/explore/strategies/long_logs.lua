--- The strategy that builds one long Kafka log. Maelstrom retires a key after 16 messages, so no
--- other seed reaches the end of a page or of a segment.
---
--- These runs have no faults, no latency, and less load than the kafka challenges. Otherwise a
--- correct node with small pages would run out of time in the final polls.

local lists = require "sim.base.lists"

local MESSAGES = 300 -- in the log
local RATE, SECONDS = 200, 4 -- half of the operations are sends

---@type sim.Strategy
return {
  name = "long log",
  noun = ("log of %d messages"):format(MESSAGES),
  weight = {}, borrows = { first = 3, step = 64 },
  is_scheduled = true, suits_challenge = true,
  conflicts = { "time-limit", "rate", "key-count", "max-writes-per-key" },
  faults = function() return {} end,
  why_not = function(plan)
    return not lists.contains(plan.traits.load_styles, "one-log") and "the workload has no logs"
      or nil
  end,
  draw = function()
    return { ["node-count"] = 2, concurrency = { count = 2, per_node = true }, rate = RATE,
      ["time-limit"] = SECONDS, ["key-count"] = 1, ["max-writes-per-key"] = MESSAGES }
  end,
}
