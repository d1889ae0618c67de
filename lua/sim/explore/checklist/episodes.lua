--- Schedules the faults of a variation. An episode is one fault and the quiet time after it.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local timeouts = require "sim.calibration.timeouts"

---@class sim.Episode
---@field window sim.Scheduled
---@field restart sim.Scheduled? a short kill that ends inside the window, so that the fault hits a
---   starting node
---@field gathers_from number? the start of a pause before the fault, during which the requests of
---   many clients pile up
---@field idle sim.IdleTime? a period in which a generated load sends nothing
---@field request_at number when a sparse load sends the request that the fault should hit

local episodes = {
  LATENCY = 30, -- milliseconds, so that a fault hits requests in flight
  GATHERING = 1.5, -- seconds that a role is paused before a crowded fault, for a fast program
}

local START = 2 -- seconds
local LONG_LOAD = { cheap = 30, moderate = 5, costly = 5 } -- seconds before the first fault
local LENGTHS = { brief = 1, ["a few seconds"] = 4, long = 12 } -- seconds
-- Seconds between two faults. IDLE_REST is long enough for pools to close their idle connections.
local REST, IDLE_REST = 3, 15
local DOWN = 0.2 -- seconds of the kill whose restart a fault should hit
local REQUEST_AFTER = 0.25 -- seconds from the start of a fault to the request that it blocks
-- Many clients are costly to simulate, so they send only for this many seconds at each end of a
-- long fault.
local CROWD_STAYS = 2
local MAX_REPLICAS = 5 -- the most replicas of a role that get the fault

-- A fault that is triggered by a disk call hits the steps of a node's recovery, however fast those
-- steps are.
local AT_DISK_CALL = { kill = "kill-at", power = "power-at" }
local CALLS = { "write", "write2", "rename", "sync" }

--- Returns the name of the fault that a variation injects.
---@param variation sim.Variation
---@return string
function episodes.fault_of(variation)
  return variation.when == "while starting" and AT_DISK_CALL[variation.fault] or variation.fault
end

-- Returns the target of each episode, as node ids or a role name for --faults. Replicas are alike,
-- so the moments to test are spread over them, and not repeated for each replica.
---@param variation sim.Variation
---@param role sim.RoleTraits
---@param traits sim.Traits
---@return string[][]
local function targets_of(variation, role, traits)
  local groups = { traits.roles[2] and { role.name } or role.nodes }
  if variation.who == "each replica" then
    groups = lists.map({ table.unpack(role.nodes, 1, math.min(#role.nodes, MAX_REPLICAS)) },
      function(id) return { id } end)
  end
  local counts = { ["under load"] = 1, idle = 2, crowded = variation.ends_long and 1 or 2,
    ["at each step"] = traits.steps,
    ["while starting"] = AT_DISK_CALL[variation.fault] and #CALLS or 1, twice = 2 * #groups }
  local targets = {}
  for i = 1, math.max(#groups, counts[variation.when]) do
    targets[i] = groups[(i - 1) % #groups + 1]
  end
  return targets
end

-- Returns the faults to inject: each length at each target. Under a sparse load, the lengths are
-- chosen so that a fault ends just after a request has timed out.
---@param variation sim.Variation
---@param role sim.RoleTraits
---@param count integer the number of targets
---@return {target: integer, seconds: number}[]
local function injections_of(variation, role, count)
  local is_aimed = variation.length == "a few seconds" and variation.load == "sparse load"
  local lengths = is_aimed and timeouts.lengths(role, REQUEST_AFTER)
    or { LENGTHS[variation.length] }
  local injections = {}
  for _, seconds in ipairs(lengths) do
    for target = 1, count do
      table.insert(injections, { target = target, seconds = seconds })
    end
  end
  if variation.ends_long then
    local long = { target = count, seconds = LENGTHS.long }
    lists.append(injections, variation.when == "twice" and { long, long } or { long })
  end
  return injections
end

-- Returns the seconds before a fault in which a generated load is idle, or in which requests pile
-- up. The first fault of a long load needs no pile-up, since that load is already heavy.
---@param variation sim.Variation
---@param traits sim.Traits
---@param at integer the position of the episode, from 1
---@return number
local function lead_of(variation, traits, at)
  if variation.when == "idle" and variation.load ~= "sparse load" then
    return at == 2 and IDLE_REST or REST
  elseif variation.when == "crowded" and (at > 1 or variation.load ~= "long load") then
    return math.ceil(episodes.GATHERING * traits.clock.scale * 10) / 10
  end
  return 0
end

---@param variation sim.Variation
---@param role sim.RoleTraits
---@param traits sim.Traits
---@return sim.Episode[]
function episodes.of(variation, role, traits)
  local list, name, when = {}, episodes.fault_of(variation), variation.when
  local from = variation.load == "long load" and LONG_LOAD[traits.cost] or START
  local targets = targets_of(variation, role, traits)
  for at, injection in ipairs(injections_of(variation, role, #targets)) do
    local i = injection.target
    local nodes, lead = targets[i], lead_of(variation, traits, at)
    from = from + (when == "crowded" and math.max(0, lead - episodes.GATHERING) or lead)
    local window = { name = name, nodes = nodes, from = from, to = from + injection.seconds }
    local episode = { window = window, request_at = from + REQUEST_AFTER }
    -- The fault begins while the request of this round trip is halfway to its receiver.
    if when == "at each step" then
      local step = (i - 1) % traits.steps
      episode.request_at = from - (2 * step + 0.5) * episodes.LATENCY / 1000
    elseif when == "while starting" then
      episode.restart = { name = "kill", nodes = nodes, from = from - DOWN / 2,
        to = from + DOWN / 2 }
      window.kind = AT_DISK_CALL[variation.fault] and CALLS[(i - 1) % #CALLS + 1]
    elseif when == "crowded" and lead > 0 then
      episode.gathers_from = from - lead
      episode.idle = injection.seconds > 2 * CROWD_STAYS
        and { from = from + CROWD_STAYS, to = window.to - CROWD_STAYS } or nil
    elseif lead > 0 then -- If the node keeps running, the load resumes in the middle of the fault.
      episode.idle = { from = from - lead,
        to = faults.get(name).erases_memory and window.to + 1 or (from + window.to) / 2 }
    end
    list[at] = episode
    from = window.to + (when == "idle" and lead == 0 and IDLE_REST or REST)
      + math.floor(traits.clock.failover or 0)
  end
  return list
end

--- Returns the time at which a sparse load may send its last requests.
---@param variation sim.Variation
---@param list sim.Episode[]
---@return number seconds
function episodes.rested_at(variation, list)
  return list[#list].window.to + (variation.when == "idle" and IDLE_REST or REST)
end

return episodes
