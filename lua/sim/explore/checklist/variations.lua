--- Fits the variations of sim.explore.checklist.dimensions to a program, and makes their runs.

local cells = require "sim.verdict.cells"
local dimensions = require "sim.explore.checklist.dimensions"
local episodes = require "sim.explore.checklist.episodes"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local sparse = require "sim.explore.checklist.sparse"

---@class sim.VariedItem: sim.Item
---@field changes sim.Changes the options of its run

local variations = {}

local COLUMNS = { kill = "restart", ["kill-at"] = "starting", power = "power",
  ["power-at"] = "starting", partition = "cut off", pause = "pause", reset = "reset",
  skew = "clock" }
local AFTER = 5 -- seconds of load after the last fault
local STEADY_RATE, HIGH_RATE = 10, 100 -- operations a second

local MIN_CROWD, MAX_CROWD = 24, 64 -- clients of a node; most pools have 10 or 20 connections
local GATHERING = 1.5 -- seconds of a pause, in which a crowd's requests pile up
local DOWN = 0.5 -- seconds of a last power failure, which comes twice as long after a restart

-- If the user gives one of these options, a load cannot be what its name says.
local NEEDS_FREE = {
  ["sparse load"] = { "rate", "operations", "concurrency", "load-style", "read-back", "contention",
    "latency", "latency-dist", "client-latency", "network" },
  ["dense load"] = { "rate", "operations" }, ["long load"] = { "rate", "operations" },
  crowd = { "rate", "operations", "concurrency" },
}

--- Whether a search may aim a fault at a role.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param name string of a fault
---@return boolean
function variations.may_strike(plan, role, name)
  return lists.contains(plans.names(plans.faults(plan), "mixed", "disks"), name)
    and not (role.is_spared and faults.get(name).strikes ~= "links")
    and (name ~= "partition" or role.has_traffic) and (name ~= "reset" or role.has_connections)
    and (faults.get(name).strikes ~= "disks" or (role.synced_files or {})[1] ~= nil)
end

--- A power failure that ends a series of faults. A program may write some files only while it
--- lacks another role, where the survey cannot see it, so any file of its own is reason enough.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param nodes string[] of that role
---@param from number seconds
---@return sim.Scheduled?
function variations.last_power(plan, role, nodes, from)
  return role.writes_data and variations.may_strike(plan, role, "power")
    and { name = "power", nodes = nodes, from = from, to = from + DOWN } or nil
end

---@param plan sim.Plan
---@param role sim.RoleTraits
---@param variation sim.Variation
---@return boolean
local function is_possible(plan, role, variation)
  local traits, when, load = plan.traits, variation.when, variation.load
  if not traits.is_virtual or traits.needs_outages
    or lists.find(NEEDS_FREE[load] or {}, function(name) return plan.fixed[name] end) then
    return false
  elseif (when == "idle" or when == "at each step") and load ~= "sparse load"
    or load == "sparse load" and not traits.sample or when == "at each step" and not traits.steps
    or load == "large cluster" and not plan.large_count
    or load == "crowd" and not traits.has_sockets then
    return false
  elseif variation.fault == "partition" and variation.who == "all at once"
    and not traits.roles[2] then
    return false
  elseif when == "while starting"
    and (variation.fault == "pause" or not variations.may_strike(plan, role, "kill")) then
    return false -- a node that is down cannot be paused
  end
  return variations.may_strike(plan, role, episodes.fault_of(variation))
end

---@param plan sim.Plan
---@param variation sim.Variation
---@param ends number when the last fault ends
---@return sim.Changes
local function drawn_load(plan, variation, ends)
  local is_high = variation.load == "dense load" or variation.load == "long load"
  local changes = loads.steady(plan, variation.fault, is_high and HIGH_RATE or STEADY_RATE)
  changes["time-limit"] = math.ceil(ends + AFTER * math.max(1, plan.traits.clock.scale / 2))
  if is_high then
    changes.latency = 1
    changes.operations = plan.time_limit and math.ceil(changes.rate * changes["time-limit"])
  elseif variation.load == "large cluster" then
    changes["node-count"], changes.latency = plan.large_count, 1
    changes.concurrency = { count = 2, per_node = true }
  elseif variation.load == "crowd" then
    local count = math.min(MAX_CROWD, math.max(MIN_CROWD, 2 * (plan.traits.connections or 0)))
    changes.rate = loads.steady(plan, variation.fault, 2 * count / GATHERING // 1).rate
    changes.concurrency = { count = count, per_node = true }
  end
  return changes
end

-- A pause before a fault fills all pools and queues, at a far lower rate than a load would need.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param variation sim.Variation
---@param window sim.Scheduled
---@return sim.Scheduled?
local function gathering(plan, role, variation, window)
  return variation.load == "crowd" and window.name ~= "pause"
    and variations.may_strike(plan, role, "pause")
    and { name = "pause", nodes = window.nodes, from = window.from - GATHERING,
      to = window.from + DOWN } or nil
end

---@param plan sim.Plan
---@param role sim.RoleTraits
---@param variation sim.Variation
---@return sim.VariedItem?
local function item_of(plan, role, variation)
  if not is_possible(plan, role, variation) then
    return nil
  end
  local list = episodes.of(variation, role, plan.traits)
  local last = list[#list].window
  local power = variation.when == "twice" and last.name == "kill"
    and variations.last_power(plan, role, last.nodes, last.to + 2 * DOWN) or nil
  local changes ---@type sim.Changes?
  if variation.load == "sparse load" then
    changes = sparse.options(list, episodes.rested_at(variation, list), assert(plan.traits.sample))
  else
    changes = drawn_load(plan, variation, (power or last).to)
  end
  if not changes then
    return nil
  end
  changes["node-count"] = changes["node-count"] or plans.USUAL_NODES
  changes.latency, changes.faults = changes.latency or episodes.LATENCY, {}
  for _, episode in ipairs(list) do
    lists.append(changes.faults,
      { episode.restart or gathering(plan, role, variation, episode.window) })
    table.insert(changes.faults, episode.window)
  end
  lists.append(changes.faults, { power })
  return { role = role.name or cells.ONLY_ROLE, column = COLUMNS[last.name], window = last,
    is_long = variation.length == "long", after = changes["time-limit"] - last.to,
    variation = dimensions.describe(variation), changes = changes }
end

-- If no role syncs a file, any may have the data. Only a service tells who has callers.
---@param traits sim.Traits
---@param role sim.RoleTraits
---@param needs string?
---@return boolean
local function has(traits, role, needs)
  local function syncs(one) return (one.synced_files or {})[1] ~= nil end
  if needs == "data" then
    return syncs(role) or not lists.find(traits.roles, syncs)
  elseif needs == "other roles" then
    return traits.roles[2] ~= nil
  elseif needs == "callers" then
    return not (traits.roles[2] and role.callers) or role.callers[1] ~= nil
  end
  return needs ~= "replicas" or role.nodes[2] ~= nil
end

-- If the steps of an application's requests cannot be aimed at, a steady load has to meet them.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@param wanted sim.RequiredVariation
---@return sim.VariedItem?
local function nearest_item(plan, role, wanted)
  local function with(changes)
    return item_of(plan, role, setmetatable(changes, { __index = wanted }))
  end
  local item = item_of(plan, role, wanted)
  if not item and wanted.or_else then
    return with({ fault = wanted.or_else })
  elseif not item and wanted.when == "at each step" and plan.traits.roles[2] then
    return with({ when = "twice", load = "steady load" })
  end
  return item
end

--- The runs that a search must try for its ✔.
---@param plan sim.Plan
---@return sim.VariedItem[]
function variations.required(plan)
  local items = {}
  local required = lists.filter(dimensions.REQUIRED, function(wanted)
    return not (wanted.spares_services and plan.traits.roles[2])
  end)
  for _, wanted in ipairs(required) do
    lists.append(items, lists.map(plan.traits.roles, function(role)
      return has(plan.traits, role, wanted.needs) and nearest_item(plan, role, wanted) or nil
    end))
  end
  return items
end

--- Whether a run fits into --time-limit.
---@param plan sim.Plan
---@param item sim.Item
---@return boolean
function variations.fits(plan, item)
  return item.window.to + item.after <= (plan.time_limit or math.huge)
end

--- For each role, runs that have every possible pair of values. The roles take turns.
---@param plan sim.Plan
---@return sim.VariedItem[]
function variations.of_all_pairs(plan)
  local by_turn, items = {}, {}
  for _, role in ipairs(plan.traits.roles) do
    local possible = lists.filter(dimensions.product(), function(variation)
      local item = item_of(plan, role, variation)
      return item and variations.fits(plan, item)
    end)
    for turn, variation in ipairs(dimensions.cover(possible)) do
      lists.add(by_turn, turn, item_of(plan, role, variation))
    end
  end
  for _, of_turn in ipairs(by_turn) do
    lists.append(items, of_turn)
  end
  return items
end

return variations
