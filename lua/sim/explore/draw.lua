--- Generates the run for a seed: the options that its strategy chooses, plus the checks that all
--- seeds get. The run depends only on the seed and the plan.

local add_deployment = require "sim.explore.deployment"
local clock = require "sim.calibration.clock"
local schedule = require "sim.explore.schedule"
local description = require "sim.options.description"
local extension = require "sim.base.extension"
local from = require "sim.options.from"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local workloads = require "sim.workloads"

local RECOVERY = 60 -- seconds
-- Comparing replicas with --converge is costly. So a search without --challenge compares them only
-- in the first COMPARED_FIRST seeds, and in the share COMPARED_SHARE of later seeds.
local COMPARED_FIRST, COMPARED_SHARE = 60, 0.1

-- Chooses random values for the script's parameters. Returns them as arguments, and whether the
-- nodes use a disk with those values. With `keeps_disk`, values that change the use of a disk are
-- skipped.
---@param seed integer
---@param traits sim.Traits
---@param keeps_disk boolean
---@return string[]
---@return boolean
local function draw_arguments(seed, traits, keeps_disk)
  local random, args, has_disk = randoms.stream(seed, "parameters"), {}, traits.has_disk
  for _, choice in ipairs(traits.choices) do
    -- nil keeps the parameter's default
    local value = choice.values[random:upto(#choice.values + 1)]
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

---@param changes sim.Changes
---@param seed integer
---@param plan sim.Plan
local function add_checks(changes, seed, plan)
  local traits = plan.traits
  changes.converge = traits.needs_converge and compares_replicas(seed, plan) or nil
  changes.strict = true
  local recovery = math.max(changes.recovery or 0, RECOVERY * math.ceil(traits.clock.scale / 2))
  changes.recovery = traits.is_known and recovery or nil
  changes["may-refuse"] = traits.may_refuse or nil
  changes["fast-start"] = traits.has_sockets and not traits.roles[1].name or nil
end

-- Removes the generated options that conflict with the user's options.
---@param changes sim.Changes
---@param opts sim.Description
---@param plan sim.Plan
---@param strategy sim.Strategy
local function yield_to_user(changes, opts, plan, strategy)
  for _, fault in ipairs(opts.faults) do -- the load must outlast --faults
    changes["time-limit"] = math.max(changes["time-limit"], fault.to)
  end
  if plan.time_limit and changes.faults then
    local in_time = lists.filter(changes.faults,
      function(one) return one.from < plan.time_limit end)
    changes.faults = in_time[1] and in_time
  end
  if not changes.nemesis and not plan.fixed.nemesis then
    changes["nemesis-interval"] = nil
  end
  if plan.fixed.load then
    changes["load-style"], changes["read-back"] = nil, nil
  end
  for name in pairs(plan.fixed) do
    if name ~= strategy.overrides then
      changes[name] = nil
    end
  end
  changes["node-count"] = changes["node-count"] and plans.node_count(plan, changes["node-count"])
end

-- Lowers the number of clients that a strategy has chosen to what a model can check.
---@param changes sim.Changes
---@param opts sim.Description
local function limit_clients(changes, opts)
  local clients = changes.concurrency
  if clients and clients.per_node then
    local each = math.max(1, loads.MODEL_CLIENTS // (changes["node-count"] or #opts.nodes))
    changes.concurrency = { count = math.min(clients.count, each), per_node = true }
  end
end

-- Whether the runs wait as long as their nodes need, see sim.run.ending.own_workload.
---@param opts sim.Description
---@return boolean
local function waits_by_itself(opts)
  if not (opts.workload and extension.is_file(opts.workload) and opts.engine.is_virtual) then
    return false
  end
  return workloads.service_names(opts.workload)[1] ~= nil
    or not opts.engine.server and workloads.get(opts.workload).final ~= nil
end

---@param opts sim.Description the user's options
---@param seed integer
---@param plan sim.Plan
---@return sim.Description
return function(opts, seed, plan)
  local assignment, traits = schedule.assignment(plan, seed), plan.traits
  local strategy = assignment.strategy
  seed = assignment.seed or seed
  local args, has_disk = draw_arguments(seed, traits, strategy.is_scheduled == true)
  local changes = strategy.draw({ seed = seed, index = assignment.index, plan = plan,
    traits = traits, has_disk = has_disk,
    faults = strategy.faults(plans.faults(plan, has_disk), plan) })
  changes["warm-up"] = changes["warm-up"] or clock.warm_up(traits.clock)
  args = changes.args or args
  changes.args = lists.append(lists.append({}, opts.args), args)
  add_checks(changes, seed, plan)
  if waits_by_itself(opts) then
    changes["quiet-time"] = nil -- it would be a deadline
  end
  local own_seed = changes.seed -- set if the strategy repeats an earlier run
  yield_to_user(changes, opts, plan, strategy)
  if traits.has_model then
    limit_clients(changes, opts)
  end
  if plan.unavailable then
    changes.availability = false
  end
  changes.seed = own_seed or seed
  changes.disk = plan.offers_disk and traits.has_disk or nil -- else it would change nothing
  if not opts.from then
    return description.vary(opts, changes)
  elseif not from.is_parameters(opts) then -- only the user chooses what a deployment changes
    changes.from = lists.append(lists.append({}, opts.from), args)
  end
  return add_deployment(description.vary(opts, changes), plan, has_disk)
end
