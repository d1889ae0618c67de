--- The runs around a program's time scales (sim.explore.scales): one without faults, and an outage
--- of each role that outlasts them all. Idle time is cheap, so the load rests between the timers.

local cells = require "sim.verdict.cells"
local episodes = require "sim.explore.checklist.episodes"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local scales = require "sim.explore.scales"
local variations = require "sim.explore.checklist.variations"

local slow = {
  --- These runs cannot be made if the user gives one of these options.
  NEEDS_FREE = { "rate", "operations", "concurrency", "idle", "time-limit" },
}

local START, CROWDED, AFTER = 2, 12, 4 -- seconds of load before an outage, in it, and after it
local MARGIN, MAX_EARLY = 2, 5 -- seconds of load around a timer, and more for a slow start
local RATE = 10 -- operations a second; in so long an outage, even they fill the pools of servers

-- Seconds that an outage lasts at least. A deadline that the program compares with the clock, as a
-- circuit breaker does, shows as no timer.
local UNSEEN = 60

-- Callers that back off need up to an outage's length to return. TCP waits 120 s at most.
local MAX_RECOVERY = 150 -- seconds

-- The rests of a load that meets each timer, whether the nodes set it at their start, at the first
-- request, or at the fault.
---@param traits sim.Traits
---@param timers integer[] seconds, in order
---@param busy_to number seconds for which the load runs at first
---@return sim.IdleTime[]? rests
---@return number seconds when the last timer has fired
local function rests_between(traits, timers, busy_to)
  local rests = {}
  for _, timer in ipairs(timers) do
    local from = timer - math.min(MAX_EARLY, math.ceil(traits.scales.start))
    if from > busy_to then
      table.insert(rests, { from = busy_to, to = from })
    end
    busy_to = math.max(busy_to, timer + START + MARGIN)
  end
  return rests[1] and rests, busy_to
end

--- Says why a program gets none of these runs; nil if it may.
---@param plan sim.Plan
---@return string?
function slow.why_not(plan)
  if not plan.traits.is_virtual then
    return "they need virtual time"
  elseif plan.traits.scales.has_end then
    return "a program ends by then"
  end
  return plan.traits.needs_outages and "this workload has long outages of its own" or nil
end

--- The options of the run without faults; nil if the program has no slow timer.
---@param plan sim.Plan
---@return sim.Changes?
function slow.calm(plan)
  local timers = scales.split(plan.traits.scales)
  if not timers[1] then
    return nil
  end
  local changes = loads.steady(plan, "pause", RATE)
  changes["node-count"], changes.latency = plans.USUAL_NODES, episodes.LATENCY
  changes.idle, changes["time-limit"] = rests_between(plan.traits, timers, START)
  return changes
end

-- A role that is cut off keeps its own timers. One that others call goes down, so that their
-- requests fail fast and often.
---@param plan sim.Plan
---@param role sim.RoleTraits
---@return string?
local function fault_for(plan, role)
  if plan.traits.scales.has_traffic then
    role = setmetatable({ has_traffic = true }, { __index = role })
  end
  local is_called = plan.traits.roles[2] and (role.callers or {})[1]
  return lists.find(is_called and { "kill", "partition" } or { "partition" }, function(name)
    return variations.may_strike(plan, role, name)
  end)
end

---@param plan sim.Plan
---@param role sim.RoleTraits
---@return sim.VariedItem?
local function outage_of(plan, role)
  local traits, name = plan.traits, fault_for(plan, role)
  if not name then
    return nil
  end
  local timers = scales.split(traits.scales)
  local repeated = math.min(scales.FIRINGS * (timers[#timers] or 0), traits.scales.reach)
  table.insert(timers, math.max(UNSEEN, math.floor(repeated)))
  local rests, ends = rests_between(traits, timers, START + CROWDED)
  local window = { name = name, from = START, to = ends + MARGIN,
    nodes = { traits.roles[2] and role.name or traits.clock.busiest or role.nodes[1] } }
  local after = math.ceil(AFTER * math.max(1, traits.clock.scale / 2))
  local changes = loads.steady(plan, name,
    traits.has_sockets and RATE or variations.crowded_rate(traits))
  changes.concurrency = { count = variations.crowd(traits), per_node = true }
  changes["node-count"], changes.latency = plans.USUAL_NODES, episodes.LATENCY
  changes.faults, changes.idle, changes["time-limit"] = { window }, rests, window.to + after
  changes.recovery = math.min(MAX_RECOVERY, window.to)
  changes["quiet-time"] = not traits.has_sockets and changes.recovery or nil -- they are read once
  return { role = role.name or cells.ONLY_ROLE, window = window, is_long = true, after = after,
    column = name == "kill" and "long outage" or "cut off", changes = changes,
    variation = ("crowded, for %d s"):format(window.to - START) }
end

--- An outage of each role that talks to others.
---@param plan sim.Plan
---@return sim.VariedItem[]
function slow.outages(plan)
  return lists.map(plan.traits.roles, function(role) return outage_of(plan, role) end)
end

--- Those that a search must try for its ✔.
---@param plan sim.Plan
---@return sim.VariedItem[]
function slow.required(plan)
  if plan.is_challenge or slow.why_not(plan)
    or lists.find(slow.NEEDS_FREE, function(name) return plan.fixed[name] end) then
    return {}
  end
  return slow.outages(plan)
end

return slow
