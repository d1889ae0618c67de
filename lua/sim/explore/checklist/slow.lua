--- The runs around a program's time scales (sim.calibration.scales): one without faults, and an
--- outage of each role that outlasts them all. Idle time is cheap, so the load rests between the
--- timers.

local cells = require "sim.verdict.cells"
local episodes = require "sim.explore.checklist.episodes"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local node_timers = require "sim.run.recovery.timers"
local plans = require "sim.explore.plan"
local scales = require "sim.calibration.scales"
local variations = require "sim.explore.checklist.variations"

local slow = {
  --- These runs cannot be made if the user gives one of these options.
  NEEDS_FREE = { "rate", "operations", "concurrency", "idle", "time-limit" },
}

local START, CROWDED, AFTER = 2, 12, 4 -- seconds of load before an outage, in it, and after it
local MARGIN, MAX_EARLY = 2, 5 -- seconds of load around a timer, and more for slow servers
local RATE = 10 -- operations a second; in so long an outage, even they fill the pools of servers

-- Seconds that an outage lasts at least. A deadline that the program compares with the clock, as a
-- circuit breaker does, shows as no timer.
local UNSEEN = 60

-- Callers that back off need up to an outage's length to return. TCP waits 120 s at most.
local MAX_RECOVERY = 150 -- seconds

-- Seconds of the outage for hundreds of retries. Busy nodes get less, and retry more often anyway.
local MIN_RETRYING, MAX_RETRYING, OF_PATIENCE = 120, 600, 0.1
local FEW = 5 -- operations a second; nodes may repeat each of them for the whole outage

-- The rests of a load that meets each timer, whether the nodes set it at their start, at the first
-- request, or at the fault. It goes on until the work of that timer has ended.
---@param traits sim.Traits
---@param timers integer[] seconds, in order
---@param busy_to number seconds for which the load runs at first
---@return sim.IdleTime[]? rests
---@return number seconds when the last timer has fired
local function rests_between(traits, timers, busy_to)
  local rests = {}
  local early, work = math.ceil(traits.scales.start), traits.scales.work or {}
  for at, timer in ipairs(timers) do
    local from = timer - (traits.has_sockets and math.min(MAX_EARLY, early) or early)
    if from > busy_to then
      table.insert(rests, { from = busy_to, to = from })
    end
    busy_to = math.max(busy_to, timer + START + MARGIN + (work[at] or 0))
  end
  return rests[1] and rests, busy_to
end

--- Says why a program gets none of these runs; nil if it may.
---@param plan sim.Plan
---@return string?
function slow.why_not(plan)
  if not plan.traits.is_virtual then
    return "possible only in virtual time"
  elseif plan.traits.scales.has_end then
    return "a program exits before its timer fires"
  end
  return plan.traits.needs_outages and "this workload has long outages of its own" or nil
end

--- The options of the run without faults; nil if the program has no slow timer.
---@param plan sim.Plan
---@return sim.Changes?
function slow.fault_free(plan)
  local timers = scales.split(plan.traits.scales)
  if not timers[1] then
    return nil
  end
  local changes = loads.steady(plan, "pause", RATE)
  if plan.traits.cost == "cheap" then -- a script that starts slowly may still have a short job
    changes.rate = loads.served(plan.traits, RATE, plan.traits.client_nodes)
  end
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
    return variations.may_target(plan, role, name)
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
  local repeated = math.min(node_timers.FIRINGS * (timers[#timers] or 0), traits.scales.reach)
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

--- The options of the outage in which a script retries hundreds of times; nil if none applies.
---@param plan sim.Plan
---@return sim.Changes?
function slow.retrying(plan)
  local traits, role = plan.traits, plan.traits.roles[1]
  if traits.cost ~= "cheap" or fault_for(plan, role) ~= "partition" then
    return nil
  end
  local affordable = math.floor(OF_PATIENCE * (traits.scales.affordable or 0))
  local to = START + math.max(MIN_RETRYING, math.min(MAX_RETRYING, affordable))
  local changes, stretch = loads.steady(plan, "partition", FEW), math.ceil(traits.clock.scale)
  changes["node-count"], changes.latency = plans.USUAL_NODES, episodes.LATENCY
  changes.faults = { { name = "partition", from = START, to = to,
    nodes = { traits.clock.busiest or role.nodes[1] } } }
  changes.idle = { { from = START + math.min(UNSEEN, MARGIN * stretch), to = to } }
  changes["time-limit"], changes["quiet-time"] = to + AFTER * stretch, UNSEEN
  return changes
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
