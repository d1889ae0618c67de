--- Helpers for the strategies whose faults come at random times. They choose the nodes, the
--- network, the load and a few kinds of faults.

local clock = require "sim.calibration.clock"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local mixes = {}

local TWO_EACH, FOUR_EACH = { count = 2, per_node = true }, { count = 4, per_node = true }

-- Each row is an option, followed by the values to choose from. A value that is listed twice is
-- twice as likely, and false leaves the option out. Small runs use the list `small`, if there is
-- one.
local OPTIONS = {
  { "node-count", 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7, small = { 2, 3, 3, 4, 5 } },
  { "concurrency", TWO_EACH, TWO_EACH, TWO_EACH, TWO_EACH, FOUR_EACH, false, false },
  { "key-count", 1, 2, 4, false, 8, 16, 32, small = { 1, 2, 4, false } },
  { "topology", "line", "grid", "tree", "tree4", "total" },
  { "latency", 0, 5, 20, 50, 100 },
  { "latency-dist", false, "uniform", "exponential", "exponential" },
  { "nemesis-interval", 0.2, 0.5, 0.5, 1, 2, 5 },
  { "no-head-of-line", true, true, true, true, false, is_beyond_maelstrom = true },
  { "batch-time", false, false, 1, 10, 50, is_beyond_maelstrom = true },
  { "sync-time", false, 10, 50, 200, needs_disk = true },
}

-- Pairs of a rate and a time limit. A run with a high rate is short, so that all runs cost about
-- the same.
local LOADS = { { 2, 15 }, { 5, 6 }, { 5, 12 }, { 10, 8 }, { 20, 4 }, { 20, 8 }, { 50, 3 },
  { 50, 6 }, small = { { 5, 4 }, { 10, 3 }, { 20, 2 }, { 50, 2 } } }

-- Computing takes no virtual time, so without a latency each client of a server would finish its
-- transaction before the next one begins.
local CLIENT_LATENCIES = { false, 1, 5, 20 } -- milliseconds

-- The chance that a seed includes a given kind of fault. In --ambush, it is AIMED. In --nemesis, it
-- is BESIDE_AMBUSH if the seed also has --ambush, and ALONE otherwise.
local AMBUSH_SHARE = 0.85 -- the share of seeds that have --ambush
local AIMED = 0.3 -- unless the fault sets its own ambush_share
local BESIDE_AMBUSH, ALONE = 0.08, 0.35

--- Returns the names of the faults that are not reserved for one strategy. Several strategies use
--- this as their `faults` function.
---@param allowed sim.PlannedFault[]
---@return string[]
function mixes.faults(allowed)
  return plans.names(allowed, "mixed")
end

--- Filters a list of faults to those that Maelstrom can inject. If a challenge or --nemesis has
--- chosen the faults, all are kept, including any that the user has added.
---@param names string[]
---@param plan sim.Plan
---@return string[]
function mixes.of_maelstrom(names, plan)
  return lists.filter(names, function(name)
    return plan.why_no_others ~= nil or lists.contains(faults.of_maelstrom, name)
  end)
end

-- Returns a random subset of the names, or nil if it is empty. With `is_needed`, it picks one name
-- instead of none.
---@param random hearsay.random.random
---@param names string[]
---@param chance_of fun(name: string): number
---@param is_needed boolean?
---@return string[]?
local function some_of(random, names, chance_of, is_needed)
  local chosen = lists.filter(names, function(name) return random:unit() < chance_of(name) end)
  if not chosen[1] and is_needed and names[1] then
    return { targets.pick(random, names) }
  end
  return chosen[1] and chosen
end

--- Chooses a random subset of the faults for --nemesis. Returns nil if the subset is empty.
---@param random hearsay.random.random
---@param names string[]
---@return string[]?
function mixes.some(random, names)
  return some_of(random, names, function() return ALONE end)
end

--- Chooses the faults for --ambush and --nemesis. Each seed leaves out many kinds of faults, since
--- a mix of all kinds hides bugs that a few kinds would show (Groce and others: "Swarm Testing",
--- ISSTA 2012).
---@param changes sim.Changes
---@param seed integer
---@param names string[]
function mixes.draw_faults(changes, seed, names)
  local random = randoms.stream(seed, "faults")
  local function is_aimed(name)
    return faults.get(name).ambush ~= nil
  end
  local aimed = random:unit() < AMBUSH_SHARE and some_of(random, lists.filter(names, is_aimed),
    function(name) return faults.get(name).explore.ambush_share or AIMED end, true)
  if aimed then
    changes.ambush = aimed
    changes.nemesis = some_of(random, names, function(name)
      return is_aimed(name) and 0 or BESIDE_AMBUSH
    end)
  else
    changes.nemesis = some_of(random, names, function() return ALONE end, random:unit() < 0.8)
  end
end

--- Chooses random options for the nodes, the network and the load.
---@param context sim.SeedContext
---@param how {is_small: boolean?, is_maelstrom: boolean?} with `is_maelstrom`, only options that
---   Maelstrom can reproduce are chosen
---@return sim.Changes
function mixes.draw_setting(context, how)
  local random, max_rate = randoms.stream(context.seed, "style"), context.plan.max_rate
  local changes = {} ---@type sim.Changes
  -- Unused options also consume a random number, so that leaving one out does not change the
  -- others.
  for _, option in ipairs(OPTIONS) do
    local value = targets.pick(random, how.is_small and option.small or { table.unpack(option, 2) })
    if not (option.is_beyond_maelstrom and how.is_maelstrom
      or option.needs_disk and not context.has_disk) then
      changes[option[1]] = value or nil
    end
  end
  changes.rate, changes["time-limit"] =
    table.unpack(targets.pick(random, how.is_small and LOADS.small or LOADS))
  if max_rate and (random:unit() < 0.2 or changes.rate > max_rate) then
    changes.rate = max_rate
    changes["time-limit"] = max_rate > 100 and 2 or changes["time-limit"]
  end
  if not how.is_maelstrom then
    loads.draw(changes, context.seed, context.traits)
  end
  return changes
end

--- Completes the options of a seed. It may end the load early, add a client latency, and add faults
--- such as `stall` that a share of all seeds get. Then it lengthens the run for a slow program.
---@param changes sim.Changes
---@param context sim.SeedContext
---@param is_small boolean?
---@return sim.Changes # the same table
function mixes.finish(changes, context, is_small)
  local plan, seed = context.plan, context.seed
  local has_own_load = lists.find({ "rate", "time-limit", "load", "read-back" }, function(name)
    return plan.fixed[name]
  end)
  if not (is_small or plan.is_challenge or has_own_load) then
    loads.end_early(changes, seed)
  end
  if context.traits.has_sockets and not is_small then
    changes["client-latency"] =
      targets.pick(randoms.stream(seed, "client latency"), CLIENT_LATENCIES) or nil
  end
  for _, name in ipairs(plans.names(plans.faults(plan), "added")) do
    local how = faults.get(name).explore
    if not lists.contains(changes.nemesis or {}, name)
      and randoms.stream(seed, name):unit() < (how.own_share or how.declared_share) then
      changes.nemesis = lists.append(changes.nemesis or {}, { name })
    end
  end
  clock.fit(context.traits.clock, changes)
  return changes
end

return mixes
