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
-- Seconds between two faults. The "idle" variations wait IDLE_REST, so that pools close their idle
-- connections.
local REST, IDLE_REST = 3, 15
local DOWN = 0.2 -- the length in seconds of the kill that makes a node start again
local REQUEST_AFTER = 0.25 -- seconds from the start of a fault to the request that it blocks
-- Many clients are costly to simulate, so they send only for this many seconds at each end of a
-- long fault.
local CROWD_STAYS = 2
local MAX_REPLICAS = 5 -- the most replicas of a role that get the fault

-- To hit a node while it starts, a kill or a power failure is triggered by one of its disk calls. A
-- fault at a fixed time could miss a fast recovery.
local AT_DISK_CALL = { kill = "kill-at", power = "power-at" }
local CALLS = { "write", "write2", "rename", "sync" }

--- Returns the name of the fault that a variation injects.
---@param variation sim.Variation
---@return string
function episodes.fault_of(variation)
  return variation.when == "while starting" and AT_DISK_CALL[variation.fault] or variation.fault
end

-- Returns the target of each fault, as node ids or a role name for --faults. With "each replica",
-- successive faults go to different replicas. Replicas are alike, so each moment is tested on one
-- of them only.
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

-- Returns the target and the length of each fault to inject. For "a few seconds" under a sparse
-- load, the lengths come from the measured time-outs, so that a fault ends just after a request has
-- timed out.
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

-- Returns the seconds of preparation before a fault. For "idle", clients send nothing in that time.
-- For "crowded", the role is paused so that requests pile up, except before the first fault of a
-- long load, which is heavy already.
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
    -- A write takes several round trips between roles. Send it so early that the fault begins while
    -- the request of round trip number `step` is in flight.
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

--- Returns when the quiet time after the last fault ends. A sparse load sends its final requests
--- from then on.
---@param variation sim.Variation
---@param list sim.Episode[]
---@return number seconds
function episodes.rested_at(variation, list)
  return list[#list].window.to + (variation.when == "idle" and IDLE_REST or REST)
end

return episodes
