--- Builds runs that last until a program's slow timers fire, such as a cleanup after 5 minutes. One
--- run has no faults, and each role gets an outage that outlasts those timers. Clients send nothing
--- between the timers, because idle time is cheap to simulate.

local cells = require "sim.verdict.cells"
local episodes = require "sim.explore.checklist.episodes"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local node_timers = require "sim.run.recovery.timers"
local plans = require "sim.explore.plan"
local scales = require "sim.calibration.scales"
local variations = require "sim.explore.checklist.variations"

local slow = {
  --- The runs for slow timers must set these options, so they are skipped if the user gives one.
  NEEDS_FREE = { "rate", "operations", "concurrency", "idle", "time-limit" },
}

local START, CROWDED, AFTER = 2, 12, 4 -- seconds of load before, during and after an outage
-- Clients send for MARGIN seconds after a timer is due. For servers, they begin at most MAX_EARLY
-- seconds before it.
local MARGIN, MAX_EARLY = 2, 5
-- Operations per second. The outages are so long that even this low rate fills a server's pools.
local RATE = 10

-- The minimum length of an outage, in seconds. Calibration cannot see a deadline that the program
-- compares with the clock, as a circuit breaker does, since that deadline is not a timer.
local UNSEEN = 60

-- The limit for --recovery after an outage. Callers that back off may wait as long as the outage
-- lasted before they retry, but TCP waits at most 120 s.
local MAX_RECOVERY = 150 -- seconds

-- One partition is long enough for a script to retry hundreds of times. Its length is the share
-- OF_PATIENCE of the idle time that a run can afford to simulate, from MIN_RETRYING to MAX_RETRYING
-- seconds. Busy nodes afford less time, but they also retry more often.
local MIN_RETRYING, MAX_RETRYING, OF_PATIENCE = 120, 600, 0.1
local FEW = 5 -- operations per second; few, since nodes may retry each for the whole outage

-- Returns the periods in which clients send nothing. Clients send only from shortly before each
-- timer fires until the work that it starts has ended. That span is wide enough for a timer that
-- was set when the node started, at the first request, or when the fault began.
---@param traits sim.Traits
---@param timers integer[] seconds, in order
---@param busy_to number seconds for which the load runs before its first idle period
---@return sim.IdleTime[]? rests # the idle periods, or nil if there are none
---@return number seconds # the end of the last active period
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

--- Says why a program cannot have runs for its slow timers; nil if it can.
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

--- Returns the options of a fault-free run that sends requests while each slow timer fires. Returns
--- nil if the program has no slow timer that a run can reach.
---@param plan sim.Plan
---@return sim.Changes?
function slow.fault_free(plan)
  local timers = scales.split(plan.traits.scales)
  if not timers[1] then
    return nil
  end
  local changes = loads.steady(plan, "pause", RATE)
  -- `steady` lowers the rate for a script that starts slowly. Undo that, because the job that its
  -- timer starts may still be short.
  if plan.traits.cost == "cheap" then
    changes.rate = loads.served(plan.traits, RATE, plan.traits.client_nodes)
  end
  changes["node-count"], changes.latency = plans.USUAL_NODES, episodes.LATENCY
  changes.idle, changes["time-limit"] = rests_between(plan.traits, timers, START)
  return changes
end

-- Chooses the fault for a role's outage. A partition keeps the role's own timers running. A role
-- that has callers is killed instead, so that their requests fail fast and often.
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
  -- Nodes other than servers get their final read only once, so wait for them to recover first.
  changes["quiet-time"] = not traits.has_sockets and changes.recovery or nil
  return { role = role.name or cells.ONLY_ROLE, window = window, is_long = true, after = after,
    column = name == "kill" and "long outage" or "cut off", changes = changes,
    variation = ("%sfor %d s"):format(traits.has_model and "" or "crowded, ", window.to - START) }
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

--- Returns a run for each role that can be killed or cut off, with an outage that outlasts the slow
--- timers.
---@param plan sim.Plan
---@return sim.VariedItem[]
function slow.outages(plan)
  return lists.map(plan.traits.roles, function(role) return outage_of(plan, role) end)
end

--- Returns the long outages that a search must try before it can report a ✔.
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
