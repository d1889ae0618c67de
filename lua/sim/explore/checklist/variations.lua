--- Builds the runs that vary a fault's target, timing, length and load, for example a kill while a
--- node starts. sim.explore.checklist.dimensions lists the possible values.

local cells = require "sim.verdict.cells"
local dimensions = require "sim.explore.checklist.dimensions"
local episodes = require "sim.explore.checklist.episodes"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local sparse = require "sim.explore.checklist.sparse"

---@class sim.VariedItem: sim.Item
---@field changes sim.Changes the options of the item's run
---@field is_shortened boolean? whether the final long outage was left out

local variations = {}

local COLUMNS = { kill = "restart", ["kill-at"] = "starting", power = "power",
  ["power-at"] = "starting", partition = "cut off", pause = "pause", reset = "reset",
  skew = "clock" }
local AFTER = 5 -- seconds of load after the last fault
local STEADY_RATE, HIGH_RATE = 10, 100 -- operations a second

local MIN_CROWD, MAX_CROWD = 24, 128 -- clients per node; most pools have 10 or 20 connections
local OVERFLOW = 8 -- extra clients per node, beyond what its queue can hold
-- The final power failure lasts DOWN seconds, and begins 2 * DOWN after the last restart.
local DOWN = 0.5

-- The options that each kind of variation must set itself. If the user has set one, the variation
-- is skipped.
local NEEDS_FREE = {
  ["sparse load"] = { "rate", "operations", "concurrency", "load-style", "read-back", "contention",
    "idle", "latency", "latency-dist", "client-latency", "network" },
  ["dense load"] = { "rate", "operations" }, ["long load"] = { "rate", "operations" },
  crowded = { "rate", "operations", "concurrency" }, idle = { "operations", "idle" },
}

-- The names under which the screen lists skipped variations. Other values are shown as they are.
local NAMES = { crowded = "crowd of clients", idle = "idle run" }

--- Whether a search may aim a fault at a role.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param name string the name of the fault
---@return boolean
function variations.may_target(plan, role, name)
  return lists.contains(plans.names(plans.faults(plan), "mixed", "disks"), name)
    and not (role.is_spared and faults.get(name).strikes ~= "links")
    and (name ~= "partition" or role.has_traffic) and (name ~= "reset" or role.has_connections)
    and (faults.get(name).strikes ~= "disks" or (role.synced_files or {})[1] ~= nil)
end

--- Returns a power failure to end a series of faults. Returns nil if the role writes no data, or
--- may not lose power. The role need not have synced its data in calibration, because it may sync
--- some files only while another role is down.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param nodes string[] the nodes of that role that should lose power
---@param from number seconds
---@return sim.Scheduled?
function variations.last_power(plan, role, nodes, from)
  return role.writes_data and variations.may_target(plan, role, "power")
    and { name = "power", nodes = nodes, from = from, to = from + DOWN } or nil
end

-- Says why the search cannot give a variation the load or the timing that it needs; nil if it can.
---@param plan sim.Plan
---@param variation sim.Variation
---@return sim.Omission?
local function obstacle_of(plan, variation)
  if not plan.traits.is_virtual then
    return { name = "variations", why = "possible only in virtual time" }
  elseif plan.traits.needs_outages then
    return { name = "variations", why = "this workload needs long outages" }
  end
  for _, value in ipairs({ variation.when, variation.load }) do
    local option = lists.find(NEEDS_FREE[value] or {}, function(name) return plan.fixed[name] end)
    if option then
      return { name = NAMES[value] or value,
        why = (plan.is_challenge and "the challenge sets --%s" or "you set --%s"):format(option) }
    end
  end
  if variation.when == "crowded" and plan.traits.has_model then
    return { name = NAMES.crowded, why = "the model cannot check so many; search without it too" }
  elseif variation.load == "sparse load" and not plan.traits.sample then
    return { name = variation.load,
      why = "needs a built-in workload, and every node must accept writes" }
  elseif variation.load == "large cluster" and not plan.large_count then
    return { name = variation.load, why = "the number of nodes is fixed" }
  end
  return nil
end

-- Whether a variation makes sense for a role.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param variation sim.Variation
---@return boolean
local function applies(plan, role, variation)
  local traits, when, load = plan.traits, variation.when, variation.load
  if when == "at each step" and (load ~= "sparse load" or not traits.roles[2])
    or when == "crowded" and load == "sparse load"
    or load == "sparse load" and not traits.has_sockets
    or load == "large cluster" and traits.cost ~= "cheap" then
    return false
  elseif variation.fault == "partition" and variation.who == "all at once"
    and not traits.roles[2] then
    return false
  elseif when == "while starting"
    and (variation.fault == "pause" or not variations.may_target(plan, role, "kill")) then
    return false -- a node that is down cannot be paused
  end
  return variations.may_target(plan, role, episodes.fault_of(variation))
end

--- Returns a number of clients per node that overflows every pool and queue that calibration has
--- seen, up to MAX_CROWD. A workload with a model gets only as many as the model can check.
---@param traits sim.Traits
---@return integer
function variations.crowd(traits)
  if traits.has_model then
    return loads.MODEL_CLIENTS // plans.USUAL_NODES
  end
  local count = math.max(MIN_CROWD, 2 * (traits.connections or 0))
  for _, role in ipairs(traits.roles) do
    local limits = role.capacity or {}
    count = math.max(count, 2 * (limits.pool or 0), (limits.queue or 0) + OVERFLOW)
  end
  return math.min(MAX_CROWD, math.ceil(count))
end

--- Returns a request rate so high that, when a role stops answering, all of the many clients of a
--- "crowded" run are soon waiting for it.
---@param traits sim.Traits
---@return number
function variations.crowded_rate(traits)
  return variations.crowd(traits) * math.max(2, traits.client_nodes) // episodes.GATHERING
end

---@param plan sim.Plan
---@param variation sim.Variation
---@param list sim.Episode[]
---@param ends number when the last fault ends
---@return sim.Changes
local function generated_load(plan, variation, list, ends)
  local traits = plan.traits
  local is_high = variation.load == "dense load" or variation.load == "long load"
  local nodes = variation.load == "large cluster" and plan.large_count or traits.client_nodes
  local rate = is_high and HIGH_RATE or loads.served(traits, STEADY_RATE, nodes)
  local crowd = variation.when == "crowded" and variations.crowd(traits)
  if crowd then
    rate = math.max(rate, variations.crowded_rate(traits))
  end
  local changes = loads.steady(plan, variation.fault, rate)
  changes["time-limit"] = math.ceil(ends + AFTER * math.max(1, traits.clock.scale / 2))
  if is_high then
    changes.latency = 1
    changes.operations = plan.time_limit and math.ceil(changes.rate * changes["time-limit"])
  elseif variation.load == "large cluster" then
    changes["node-count"], changes.latency = plan.large_count, 1
    changes.concurrency = { count = 2, per_node = true }
  end
  changes.concurrency = crowd and { count = crowd, per_node = true } or changes.concurrency
  local rests = lists.map(list, function(episode) return episode.idle end)
  changes.idle = rests[1] and rests
  return changes
end

-- Returns the faults to inject for one episode. In a "crowded" variation, the role is first paused,
-- so that requests fill all pools and queues. Without the pause, that would need a far higher rate.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param episode sim.Episode
---@return sim.Scheduled[]
local function windows_of(plan, role, episode)
  local window, from = episode.window, episode.gathers_from
  if from and window.name == "pause" then
    return { { name = "pause", nodes = window.nodes, from = from, to = window.to } }
  elseif from and variations.may_target(plan, role, "pause") then
    return { { name = "pause", nodes = window.nodes, from = from, to = window.from + DOWN },
      window }
  end
  return lists.append({ episode.restart }, { window })
end

---@param plan sim.Plan
---@param role sim.RoleTraits
---@param variation sim.Variation
---@return sim.VariedItem?
local function item_of(plan, role, variation)
  if not applies(plan, role, variation) or obstacle_of(plan, variation)
    or variation.when == "at each step" and not plan.traits.steps then
    return nil
  end
  local list = episodes.of(variation, role, plan.traits)
  local last = list[#list].window
  -- A sparse load gets no final power failure, since its requests are timed only for the episodes.
  local is_repeated = list[2] and variation.load ~= "sparse load"
  local power = is_repeated and last.name == "kill"
    and variations.last_power(plan, role, last.nodes, last.to + 2 * DOWN) or nil
  local changes ---@type sim.Changes?
  if variation.load == "sparse load" then
    changes = sparse.options(list, episodes.rested_at(variation, list), assert(plan.traits.sample))
  else
    changes = generated_load(plan, variation, list, (power or last).to)
  end
  if not changes then
    return nil
  end
  changes["node-count"] = changes["node-count"] or plans.USUAL_NODES
  changes.latency, changes.faults = changes.latency or episodes.LATENCY, {}
  for _, episode in ipairs(list) do
    lists.append(changes.faults, windows_of(plan, role, episode))
  end
  lists.append(changes.faults, { power })
  return { role = role.name or cells.ONLY_ROLE, column = COLUMNS[last.name], window = last,
    is_long = variation.length == "long", after = changes["time-limit"] - last.to,
    variation = dimensions.describe(variation), changes = changes }
end

-- Whether a role has the property that a variation needs, such as "replicas". If no role syncs a
-- file, every role is assumed to hold data. If the program is not a service with several roles, it
-- is assumed to have callers.
---@param traits sim.Traits
---@param role sim.RoleTraits
---@param needs sim.RoleNeed?
---@return boolean
local function has(traits, role, needs)
  local function syncs(one) return (one.synced_files or {})[1] ~= nil end
  if needs == "data" then
    return syncs(role) or not lists.find(traits.roles, syncs)
  elseif needs == "cluster" then
    return not traits.roles[2] and role.nodes[2] ~= nil
  elseif needs == "callers" then
    return not (traits.roles[2] and role.callers) or role.callers[1] ~= nil
  end
  return needs ~= "replicas" or role.nodes[2] ~= nil
end

-- Returns a substitute for a variation that the search cannot run, or nil if there is none.
---@param variation sim.Variation
---@return sim.Variation?
local function stand_in(variation)
  local changes
  -- Only a sparse load can aim a fault at one step of a request. A steady load with repeated faults
  -- may hit those steps by chance.
  if variation.when == "at each step" then
    changes = { when = "twice", load = "steady load" }
  elseif variation.load == "sparse load" then
    changes = { load = "steady load" }
  end
  return changes and setmetatable(changes, { __index = variation })
end

-- Returns the variations that the search should run. For each value that needs a run, such as
-- "idle", each role gets the first variation that applies to it, if any.
---@param plan sim.Plan
---@return {role: sim.RoleTraits, variation: sim.Variation}[]
local function wishes_of(plan)
  local traits, wishes = plan.traits, {}
  for _, wanted in ipairs(dimensions.required(traits.roles[2] ~= nil)) do
    lists.append(wishes, lists.map(traits.roles, function(role)
      local variation = has(traits, role, wanted.needs)
        and lists.find(wanted.choices, function(choice) return applies(plan, role, choice) end)
      return variation and { role = role, variation = variation } or nil
    end))
  end
  return wishes
end

-- Builds the run for a variation. Some variations end with a long outage. That outage is left out
-- if the run would exceed --time-limit, or if the run cannot be built with it.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param variation sim.Variation
---@return sim.VariedItem?
local function fitted_item(plan, role, variation)
  local item = item_of(plan, role, variation)
  if not variation.ends_long or item and variations.fits(plan, item) then
    return item
  end
  item = item_of(plan, role, setmetatable({ ends_long = false }, { __index = variation }))
  if item then
    item.is_shortened = true
  end
  return item
end

--- Returns the variations that a search must try before it can report a ✔.
---@param plan sim.Plan
---@return sim.VariedItem[]
function variations.required(plan)
  return lists.map(wishes_of(plan), function(wish)
    local other = stand_in(wish.variation)
    return fitted_item(plan, wish.role, wish.variation)
      or other and fitted_item(plan, wish.role, other)
  end)
end

--- The required runs that a search cannot make, and why.
---@param plan sim.Plan
---@return sim.Omission[]
function variations.left_out(plan)
  local omissions = {}
  for _, wish in ipairs(wishes_of(plan)) do
    for _, variation in ipairs({ wish.variation, stand_in(wish.variation) }) do
      local omission = obstacle_of(plan, variation)
      if omission and not lists.find(omissions, function(of) return of.name == omission.name end)
      then
        table.insert(omissions, omission)
      end
    end
  end
  if lists.find(variations.required(plan), function(item) return item.is_shortened end) then
    table.insert(omissions, { name = "long outage in some variations",
      why = plan.time_limit and "it would exceed --time-limit" or "they have too many faults" })
  end
  return omissions
end

--- Whether a run fits into --time-limit.
---@param plan sim.Plan
---@param item sim.Item
---@return boolean
function variations.fits(plan, item)
  return item.window.to + item.after <= (plan.time_limit or math.huge)
end

--- Returns, for each role, a few runs that together contain every possible pair of values, such as
--- "kill" with "idle". The list alternates between the roles.
---@param plan sim.Plan
---@return sim.VariedItem[]
function variations.of_all_pairs(plan)
  local by_round, items = {}, {}
  for _, role in ipairs(plan.traits.roles) do
    local possible = lists.filter(dimensions.product(), function(variation)
      local item = item_of(plan, role, variation)
      return item and variations.fits(plan, item)
    end)
    for round, variation in ipairs(dimensions.cover(possible)) do
      lists.add(by_round, round, item_of(plan, role, variation))
    end
  end
  for _, of_round in ipairs(by_round) do
    lists.append(items, of_round)
  end
  return items
end

return variations
