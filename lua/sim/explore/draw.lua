--- Draws the run of a seed: its style's options, and those that all seeds have. The run depends on
--- nothing but the seed and the plan.

local clock = require "sim.calibration.clock"
local schedule = require "sim.explore.schedule"
local description = require "sim.options.description"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"

local RECOVERY = 60 -- seconds
-- Comparing replicas is costly, so a plain search does it in its first seeds, and then in a few.
local COMPARED_FIRST, COMPARED_SHARE = 60, 0.1

-- Returns more arguments for the script, and whether the nodes have a disk with them.
---@param seed integer
---@param traits sim.Traits
---@param keeps_disk boolean
---@return string[]
---@return boolean
local function draw_arguments(seed, traits, keeps_disk)
  local random, args, has_disk = randoms.stream(seed, "parameters"), {}, traits.has_disk
  for _, choice in ipairs(traits.choices) do
    local value = choice.values[random:upto(#choice.values + 1)] -- or the default
    if value and not (keeps_disk and choice.changes_disk[value]) then
      table.insert(args, choice.name .. "=" .. value)
      if choice.changes_disk[value] then
        has_disk = not traits.has_disk
      end
    end
  end
  return args, has_disk
end

---@param seed integer
---@param plan sim.Plan
---@return boolean?
local function compares_replicas(seed, plan)
  return plan.is_challenge or plan.traits.is_maelstroms
    and (seed <= COMPARED_FIRST or randoms.stream(seed, "converge"):unit() < COMPARED_SHARE)
end

---@param drawn sim.Changes
---@param seed integer
---@param plan sim.Plan
local function add_checks(drawn, seed, plan)
  local traits = plan.traits
  drawn.converge = traits.needs_converge and compares_replicas(seed, plan) or nil
  drawn.strict = true
  local recovery = math.max(drawn.recovery or 0, RECOVERY * math.ceil(traits.clock.scale / 2))
  drawn.recovery = traits.is_known and recovery or nil
  drawn["may-refuse"] = traits.may_refuse or nil
  drawn["fast-start"] = traits.has_sockets and not traits.roles[1].name or nil
end

-- The user's options win over those that were drawn.
---@param drawn sim.Changes
---@param opts sim.Description
---@param plan sim.Plan
---@param style sim.Style
local function yield_to_user(drawn, opts, plan, style)
  for _, fault in ipairs(opts.faults) do -- the load must outlast --faults
    drawn["time-limit"] = math.max(drawn["time-limit"], fault.to)
  end
  if plan.time_limit and drawn.faults then
    local in_time = lists.filter(drawn.faults, function(one) return one.from < plan.time_limit end)
    drawn.faults = in_time[1] and in_time
  end
  if not drawn.nemesis and not plan.fixed.nemesis then
    drawn["nemesis-interval"] = nil
  end
  if plan.fixed.load then
    drawn["load-style"], drawn["read-back"] = nil, nil
  end
  for name in pairs(plan.fixed) do
    if name ~= style.overrides then
      drawn[name] = nil
    end
  end
  drawn["node-count"] = drawn["node-count"] and plans.node_count(plan, drawn["node-count"])
end

---@param opts sim.Description what the user gave
---@param seed integer
---@param plan sim.Plan
---@return sim.Description
return function(opts, seed, plan)
  local deal, traits = schedule.deal(plan, seed), plan.traits
  local style = deal.style
  seed = deal.seed or seed
  local args, has_disk = draw_arguments(seed, traits, style.is_scheduled == true)
  local drawn = style.draw({ seed = seed, turn = deal.turn, plan = plan, traits = traits,
    has_disk = has_disk, faults = style.faults(plans.faults(plan, has_disk), plan) })
  drawn["warm-up"] = drawn["warm-up"] or clock.warm_up(traits.clock)
  drawn.args = lists.append(lists.append({}, opts.args), drawn.args or args)
  add_checks(drawn, seed, plan)
  local own_seed = drawn.seed -- of a run that the style repeats
  yield_to_user(drawn, opts, plan, style)
  drawn.seed = own_seed or seed
  return description.vary(opts, drawn)
end
