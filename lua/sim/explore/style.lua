--- Draws the style of a seed: the size of its cluster, its load, its network and its faults.
--
-- Each seed leaves many kinds of faults out, since a mix of everything hides what a few kinds would
-- show (Groce and others: "Swarm Testing", ISSTA 2012). The first seeds are small, and have only
-- the faults of Maelstrom. Every other later seed has an adversary (sim.explore.adversarial). The
-- style depends on nothing but the seed and the plan.

local adversarial = require "sim.explore.adversarial"
local applications = require "sim.explore.applications"
local clock = require "sim.explore.clock"
local dense = require "sim.explore.dense"
local description = require "sim.options.description"
local disk_faults = require "sim.explore.disk_faults"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local outages = require "sim.explore.outages"
local overlaps = require "sim.explore.overlaps"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local stale_leaders = require "sim.explore.stale_leaders"

local style = {}

local SMALL_SEEDS, SMALL_SEEDS_OF_PROGRAMS = 24, 3 -- a slow program gets few seeds in all
local SMALLEST = { ["node-count"] = 2, rate = 5, ["time-limit"] = 2 } -- a program's first seed
local MAELSTROM_SHARE = 0.06 -- of the later seeds
-- One node alone is a special case that many programs get wrong, so it comes late: in seeds 121,
-- 145, 169, ..
local ALONE_AFTER, ALONE_EVERY = 100, 24
local RECOVERY = 60 -- seconds

local SCHEDULING = { "faults", "nemesis", "adversary", "ambush", "load", "time-limit" }

local TWO_EACH, FOUR_EACH = { count = 2, per_node = true }, { count = 4, per_node = true }

-- An option and its values; a value that is there twice is twice as likely. False leaves the option
-- out. The first seeds draw from `small`, if it is there.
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

-- Rates and time limits. A busy run is short, so that all cost about the same.
local LOADS = { { 2, 15 }, { 5, 6 }, { 5, 12 }, { 10, 8 }, { 20, 4 }, { 20, 8 }, { 50, 3 },
  { 50, 6 }, small = { { 5, 4 }, { 10, 3 }, { 20, 2 }, { 50, 2 } } }

-- How likely a seed is to have a fault, as an ambush or at random times.
local AMBUSH_SHARE = 0.85 -- of the seeds
local AIMED = 0.3 -- unless the fault has its own share
local BESIDE_AMBUSH, ALONE = 0.08, 0.35

local function pick(random, list)
  return list[random:upto(#list)]
end

-- Returns more arguments for the script, and whether the nodes have a disk with them.
local function draw_arguments(seed, plan)
  local random, args, has_disk = randoms.stream(seed, "parameters"), {}, plan.survey.has_disk
  for _, choice in ipairs(plan.survey.choices) do
    local value = choice.values[random:upto(#choice.values + 1)] -- or the default
    if value then
      args[#args + 1] = choice.name .. "=" .. value
      if choice.changes_disk[value] then
        has_disk = not plan.survey.has_disk
      end
    end
  end
  return args, has_disk
end

-- Returns some of the names, each with its own chance; at least one if `is_needed`.
local function some_of(random, names, chance_of, is_needed)
  local chosen = lists.filter(names, function(name) return random:unit() < chance_of(name) end)
  chosen[1] = chosen[1] or is_needed and names[1] and pick(random, names) or nil
  return chosen[1] and chosen
end

-- Returns the values of --ambush and --nemesis.
local function draw_faults(seed, allowed)
  local random = randoms.stream(seed, "faults")
  local function is_aimed(name)
    return faults.get(name).ambush ~= nil
  end
  local aimed = random:unit() < AMBUSH_SHARE and some_of(random, lists.filter(allowed, is_aimed),
    function(name) return faults.get(name).explore.ambush_share or AIMED end, true)
  if not aimed then
    return nil, some_of(random, allowed, function() return ALONE end, random:unit() < 0.8)
  end
  return aimed, some_of(random, allowed, function(name)
    return is_aimed(name) and 0 or BESIDE_AMBUSH
  end)
end

local function allowed_faults(plan, is_maelstrom, has_disk)
  if is_maelstrom and not plan.is_maelstrom and not plan.fixed.nemesis then
    return lists.filter(plan.faults, function(name)
      return lists.contains(faults.of_maelstrom, name)
    end)
  end
  return lists.append(plans.special_faults(plan, has_disk), plan.faults)
end

-- Draws a seed whose faults come as ambushes or at random times, or overlap.
---@param seed integer
---@param plan sim.Plan
---@param is_small boolean
---@param has_disk boolean
---@return sim.Changes
local function draw_swarm(seed, plan, is_small, has_disk)
  local random = randoms.stream(seed, "style")
  local lasting = not (is_small or plan.is_maelstrom or plan.fixed.nemesis)
    and overlaps.draw(seed, allowed_faults(plan, false, has_disk))
  local is_maelstrom = random:unit() < MAELSTROM_SHARE and not lasting or is_small
    or plan.is_maelstrom
  local drawn = {} ---@type sim.Changes
  for _, option in ipairs(OPTIONS) do -- draws unused values too, so that they change no others
    local value = pick(random, is_small and option.small or { table.unpack(option, 2) })
    if not (option.is_beyond_maelstrom and is_maelstrom or option.needs_disk and not has_disk) then
      drawn[option[1]] = value or nil
    end
  end
  drawn.rate, drawn["time-limit"] = table.unpack(pick(random, is_small and LOADS.small or LOADS))
  if plan.max_rate and (random:unit() < 0.2 or drawn.rate > plan.max_rate) then
    drawn.rate = plan.max_rate
    drawn["time-limit"] = plan.max_rate > 100 and 2 or drawn["time-limit"]
  end
  if lasting then
    for name, value in pairs(lasting) do
      drawn[name] = value
    end
  else
    drawn.ambush, drawn.nemesis = draw_faults(seed, allowed_faults(plan, is_maelstrom, has_disk))
  end
  if not is_maelstrom then
    loads.draw(drawn, seed, plan.survey)
  end
  if seed > ALONE_AFTER and seed % ALONE_EVERY == 1 then
    drawn["node-count"] = 1
  end
  return drawn
end

-- Draws a seed with an adversary; nil if this one has none.
---@param seed integer
---@param plan sim.Plan
---@param is_small boolean
---@param has_disk boolean
---@return sim.Changes?
local function draw_adversarial(seed, plan, is_small, has_disk)
  if plan.fixed.adversary or not (is_small or plan.is_maelstrom) and seed % 2 == 0 then
    local allowed = lists.append(allowed_faults(plan, false, has_disk), plan.of_adversary)
    local drawn = adversarial.draw(seed, plan.survey, allowed)
    if drawn then
      drawn.nemesis = some_of(randoms.stream(seed, "also"), plan.also, function() return ALONE end)
      drawn["nemesis-interval"] = 1
    end
    return drawn
  end
end

-- Draws a seed whose load and faults are planned together, in the program's own time; nil if this
-- one is of another style.
---@param opts sim.Description
---@param seed integer
---@param plan sim.Plan
---@param has_disk boolean
---@return sim.Changes?
local function draw_scheduled(opts, seed, plan, has_disk)
  local is_fixed = lists.find(SCHEDULING, function(name) return plan.fixed[name] end)
  if is_fixed or plan.is_maelstrom or plan.survey.needs_outages then
    return nil
  end
  local allowed = allowed_faults(plan, false, has_disk)
  lists.append(allowed, plans.disk_faults(plan, allowed))
  if not opts.engine.server and overlaps.draw(seed, allowed_faults(plan, false, has_disk)) then
    return nil -- those seeds cover every pair of faults
  end
  return stale_leaders.draw(opts, seed, plan, allowed)
    or applications.draw(opts, seed, plan.survey, allowed)
    or disk_faults.draw(opts, seed, plan, allowed)
    or dense.draw(opts, seed)
end

--- Draws the run of a seed.
---@param opts sim.Description what the user gave
---@param seed integer
---@param plan sim.Plan
---@return sim.Description
function style.vary(opts, seed, plan)
  local is_small = seed <= (opts.engine.is_script and SMALL_SEEDS or SMALL_SEEDS_OF_PROGRAMS)
  local args, has_disk = draw_arguments(seed, plan)
  local recovery = RECOVERY * math.ceil(plan.survey.clock.scale / 2)
  local long = plan.survey.needs_outages and seed > 1
    and not (plan.fixed.faults or plan.fixed.nemesis)
    and outages.draw(seed, allowed_faults(plan, false, has_disk), opts.recovery or recovery,
      opts.engine.is_virtual) or nil
  local uptime = long and long["warm-up"]
  local steady = not long and draw_scheduled(opts, seed, plan, has_disk) or nil
  local drawn = long or steady or draw_adversarial(seed, plan, is_small, has_disk)
    or draw_swarm(seed, plan, is_small, has_disk)
  for name, value in pairs(seed == 1 and not opts.engine.is_script and SMALLEST or {}) do
    drawn[name] = value
  end
  if not (is_small or long or steady or plan.is_maelstrom or plan.fixed.rate
    or plan.fixed["time-limit"] or plan.fixed.load or plan.fixed["read-back"]) then
    loads.end_early(drawn, seed)
  end
  clock.fit(plan.survey.clock, drawn, steady ~= nil)
  if opts.engine.server and not (steady or is_small) then
    drawn["client-latency"] = dense.client_latency(seed)
  end
  drawn["warm-up"] = uptime or drawn["warm-up"]
  for _, fault in ipairs(opts.faults) do -- the load must outlast --faults
    drawn["time-limit"] = math.max(drawn["time-limit"], fault.to)
  end
  for _, name in ipairs(plan.added) do
    if not steady and randoms.stream(seed, name):unit() < faults.get(name).explore.own_share then
      drawn.nemesis = lists.append(drawn.nemesis or {}, { name })
    end
  end
  if not drawn.nemesis and not plan.fixed.nemesis then
    drawn["nemesis-interval"] = nil
  end
  drawn.strict = true
  drawn["fast-start"] = opts.engine.server and not opts.roles or nil
  drawn.recovery = plan.survey.serves and recovery or nil
  drawn["may-refuse"] = drawn.recovery and plan.survey.may_refuse or nil
  if plan.fixed.load then
    drawn["load-style"], drawn["read-back"] = nil, nil
  end
  for name in pairs(plan.fixed) do
    drawn[name] = nil
  end
  drawn["node-count"] = drawn["node-count"] and plans.node_count(plan, drawn["node-count"])
  drawn.seed, drawn.args = seed, lists.append(lists.append({}, opts.args), args)
  return description.vary(opts, drawn)
end

return style
