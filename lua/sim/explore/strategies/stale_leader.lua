--- The strategy that pauses the leader, or hangs its disk, until the other nodes have replaced it.
--- After a pause, the old leader's links come back one by one, so that it may handle old messages
--- before it hears of the new leader. A run has several outages, since starting the nodes is the
--- costly part. sim.run.load.leader sends extra requests during these outages.

local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local OUTAGES = 4
-- The lengths of an outage, in multiples of the failover time. The longest outlast most leases.
local LENGTHS = { pause = { 2, 2, 2, 3, 6 }, ["stuck-disk"] = { 2, 8, 8 } }
local USUAL_FAILOVER = 1 -- second
local FIRST, GAP = 1, 1.5 -- seconds before the first outage, and between two
local KINDS = { "pause", "stuck-disk", "pause", "pause" } -- seeds cycle through these
-- A model notices a stale read, so its search begins with some of these seeds. They have a little
-- --contention, which keeps a generated workload to one key in most seeds.
local MODEL_SEEDS, COMPETING = 4, 0.1

---@param traits sim.Traits
---@return number seconds
local function failover_of(traits)
  return math.max(traits.clock.failover or 0, USUAL_FAILOVER)
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local random, allowed = randoms.stream(context.seed, "stale leader"), context.faults
  local failover, nodes = failover_of(context.traits), {}
  for _, role in ipairs(context.traits.roles) do
    lists.append(nodes, role.nodes)
  end
  local latency, windows, from = targets.pick(random, { 5, 20 }), {}, FIRST
  local kind = KINDS[context.index % #KINDS + 1]
  local name = lists.contains(allowed, kind) and kind or "pause"
  for _ = 1, OUTAGES do
    local to = from + math.ceil(10 * failover * targets.pick(random, LENGTHS[name])) / 10
    table.insert(windows, { name = name, nodes = { leader.WORD }, from = from, to = to })
    if name == "pause" and lists.contains(allowed, "hold") then
      for place, id in ipairs(random:shuffle(lists.append({}, nodes))) do
        table.insert(windows, { name = "hold", nodes = { id }, others = { leader.WORD },
          from = from, to = to + place * latency / 2000 })
      end
    end
    from = to + GAP
  end
  return { faults = windows, ["time-limit"] = math.ceil(from), ["node-count"] = #nodes,
    rate = tonumber(("%.2g"):format(6 / failover)), concurrency = { count = 4, per_node = true },
    latency = latency, ["latency-dist"] = "exact", ["no-head-of-line"] = true, ["key-count"] = 2,
    contention = context.traits.has_model and COMPETING or nil,
    ["load-style"] = lists.contains(context.traits.load_styles, "unique-values") and "unique-values"
      or nil }
end

---@type sim.Strategy
return {
  name = "stale leader",
  opening = function(plan) return plan.traits.has_model and MODEL_SEEDS or 0 end,
  weight = { cheap = 2, moderate = 2, costly = 8 },
  is_scheduled = true,
  min_seconds = function(traits) return FIRST + 2 * failover_of(traits) + GAP end,
  faults = function(allowed)
    return lists.filter(plans.names(allowed, "mixed", "disks"), function(name)
      return LENGTHS[name] or name == "hold"
    end)
  end,
  why_not = function(plan, names)
    if not plan.traits.has_leader or plan.traits.needs_outages then
      return "no leader was seen"
    end
    return not lists.contains(names, "pause") and "it needs pause" or nil
  end,
  is_promising = function(_, index) return index < 2 end,
  draw = draw,
}
