--- The strategy that makes operations on servers overlap. It injects no faults, since faults would
--- only keep operations apart. For transactions, every other seed has the load `write-skew`.

local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local CLIENTS = 10 -- at least this many; one per node in a larger cluster
local SKEWED_KEYS, SKEWED_WRITES = 5, 5 -- keys in use at a time, and writes to each key

-- Whether a seed looks for write skew, as every second seed of a transactional workload does. Write
-- skew needs several keys and steps, so the user must not have set their numbers.
---@param context sim.SeedContext
---@return boolean
local function is_skewed(context)
  local fixed = context.plan.fixed
  return context.index % 2 == 1 and lists.contains(context.traits.load_styles, loads.WRITE_SKEW)
    and not (fixed["key-count"] or fixed["max-txn-length"])
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local random, nodes = randoms.stream(context.seed, "dense"), 0
  for _, role in ipairs(context.traits.roles) do
    nodes = nodes + #role.nodes
  end
  local rate, seconds = nodes == 1 and 300 or 200, nodes == 1 and 3 or 1
  local changes = { rate = rate, ["time-limit"] = seconds,
    operations = context.plan.time_limit and rate * seconds,
    ["node-count"] = nodes, concurrency = { count = math.max(CLIENTS, nodes) },
    ["client-latency"] = targets.pick(random, { 2, 5 }), latency = 1,
    ["latency-dist"] = context.traits.roles[1].name and "exponential",
    ["key-count"] = targets.pick(random, { 3, 8, 8 }),
    -- A low limit makes more operations hit a key that is new.
    ["max-writes-per-key"] = targets.pick(random, { 3, 3, false }) or nil,
    contention = targets.pick(random, { false, 0.3 }) or nil }
  if is_skewed(context) then
    changes["load-style"], changes["client-latency"] = loads.WRITE_SKEW, 5
    changes["key-count"], changes["max-writes-per-key"] = SKEWED_KEYS, SKEWED_WRITES
  end
  return changes
end

---@type sim.Strategy
return {
  name = "dense load",
  weight = { costly = 4 },
  is_scheduled = true,
  faults = function() return {} end,
  why_not = function(plan)
    if not plan.traits.has_sockets then
      return "only the clients of servers have a latency"
    end
    return plan.traits.needs_outages and "the workload needs long outages" or nil
  end,
  is_promising = function(plan, index) -- for a database with transactions
    return index < 2 and lists.contains(plan.traits.load_styles, loads.WRITE_SKEW)
  end,
  draw = draw,
}
