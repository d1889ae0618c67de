--- Lays out the faults of a variation in time. An episode is one strike, and the rest after it.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local timeouts = require "sim.calibration.timeouts"

---@class sim.Episode
---@field window sim.Scheduled
---@field restart sim.Scheduled? it ends within the window
---@field gathers_from number? when a pause begins, in which a crowd's requests pile up
---@field idle sim.IdleTime? when a drawn load rests
---@field request_at number when a sparse load sends the request that the fault shall meet

local episodes = {
  LATENCY = 30, -- milliseconds, so that a fault meets requests under way
  GATHERING = 1.5, -- seconds of the pause before a crowded fault, for a quick program
}

local START = 2 -- seconds
local LONG_LOAD = { cheap = 30, moderate = 5, costly = 5 } -- seconds before the first fault
local LENGTHS = { brief = 1, ["a few seconds"] = 4, long = 12 } -- seconds
local REST, IDLE_REST = 3, 15 -- seconds; in the second, pools close their idle connections
local DOWN = 0.2 -- seconds before a start that is struck
local REQUEST_AFTER = 0.25 -- seconds from the start of a fault to the request that it blocks
local CROWD_STAYS = 2 -- seconds at each end of a long fault, since so many requests are costly
local MAX_REPLICAS = 5 -- that are struck

-- A stop at a disk call meets the steps of a recovery, however fast they are.
local AT_DISK_CALL = { kill = "kill-at", power = "power-at" }
local CALLS = { "write", "write2", "rename", "sync" }

--- The fault that the windows of a variation have.
---@param variation sim.Variation
---@return string
function episodes.fault_of(variation)
  return variation.when == "while starting" and AT_DISK_CALL[variation.fault] or variation.fault
end

-- The words of --faults for each episode. Replicas are alike, so they share the moments.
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

-- Each target gets each length. A sparse load lets a fault end just after a request has given up.
---@param variation sim.Variation
---@param role sim.RoleTraits
---@param count integer of targets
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

-- The seconds before a fault in which a drawn load rests, or a crowd gathers. The first fault of a
-- long load meets that load as it is.
---@param variation sim.Variation
---@param traits sim.Traits
---@param at integer the place of the episode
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
    if when == "at each step" then -- the request of that round trip is half way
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
    elseif lead > 0 then -- a node that still runs gets its first requests during the fault
      episode.idle = { from = from - lead,
        to = faults.get(name).erases_memory and window.to + 1 or (from + window.to) / 2 }
    end
    list[at] = episode
    from = window.to + (when == "idle" and lead == 0 and IDLE_REST or REST)
      + math.floor(traits.clock.failover or 0)
  end
  return list
end

--- When the last requests of a sparse load may begin.
---@param variation sim.Variation
---@param list sim.Episode[]
---@return number seconds
function episodes.rested_at(variation, list)
  return list[#list].window.to + (variation.when == "idle" and IDLE_REST or REST)
end

return episodes
