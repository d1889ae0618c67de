--- The strategy with long outages, for workloads whose nodes act on time-outs of several seconds.
--- The usual faults end before a failure detector notices them. A workload asks for this strategy,
--- as `membership` does.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local KINDS = { "partition", "partition", "kill", "kill", "crash", "crash", "one-way", "pause" }
local LENGTHS = { 1, 5, 10, 20 } -- seconds
local LATEST = 10 -- the latest time at which an outage begins, in seconds
-- Seconds that the nodes run before a load with restarts. If a restart wrongly resets a counter,
-- such as a heartbeat number, this keeps it from reaching its old value again within --recovery.
local UPTIME = 120

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local random = randoms.stream(context.seed, "outages")
  local changes = { faults = {}, rate = 1, ["time-limit"] = 1,
    ["node-count"] = targets.pick(random, { 3, 5, 7, 7 }),
    latency = targets.pick(random, { 1, 20, 100 }) }
  for i = 1, targets.pick(random, { 1, 1, 2 }) do
    local name, from = targets.pick(random, context.faults), random:upto(LATEST)
    local to = from + targets.pick(random, LENGTHS)
    changes.faults[i] = { name = name, from = from, to = to }
    changes["time-limit"] = math.max(changes["time-limit"], to)
    local fault = faults.get(name)
    if fault.erases_memory and not fault.is_permanent and context.traits.is_virtual then
      changes["warm-up"] = UPTIME * math.ceil(context.traits.clock.scale / 2)
    end
  end
  return changes
end

---@type sim.Strategy
return {
  name = "long outages",
  weight = { cheap = 32, moderate = 32, costly = 8 },
  is_scheduled = true,
  min_seconds = function() return LATEST + 1 end,
  faults = function(allowed)
    local names = plans.names(allowed, "mixed")
    return lists.filter(KINDS, function(name) return lists.contains(names, name) end)
  end,
  why_not = function(plan, names)
    if not plan.traits.needs_outages then
      return "the workload does not need it"
    end
    return not names[1] and "its faults are all off" or nil
  end,
  draw = draw,
}
