--- The strategy that tries each common fault on each role, such as a long pause of the database.
--- Those runs come first in a search. Later seeds repeat them at other nodes and times, and with a
--- longer load after the fault.

local checklist = require "sim.explore.checklist"
local episodes = require "sim.explore.checklist.episodes"
local lists = require "sim.base.lists"
local loads = require "sim.explore.loads"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local RATE = 10 -- operations a second

-- The load for disk faults must fill whole pages. A page whose sync failed is lost only if the
-- program never writes to it again, and a full disk refuses only new blocks.
local FILLING_RATE, FILLING_CLIENTS = 100, { count = 12, per_node = true }
local MAX_DOUBLINGS = 2

-- A long outage of a database runs first, since most bugs in drivers and pools need one.
---@param plan sim.Plan
---@param index integer
---@return boolean
local function is_promising(plan, index)
  local roles, item, lap = plan.traits.roles, checklist.item_at(plan, index)
  local is_database = roles[2] and lists.find(roles, function(role)
    return role.name == item.role and (role.synced_files or {})[1]
  end)
  return is_database ~= nil and lap == 0 and item.is_long
    and (item.window.name == "kill" or item.window.name == "power")
end

---@type sim.Strategy
return {
  name = checklist.NAME,
  opening = function(plan) return #checklist.items(plan) end,
  weight = { cheap = 1, moderate = 1, costly = 1 },
  is_scheduled = true, suits_challenge = true,
  min_seconds = function(_, plan) return checklist.min_seconds(plan) end,
  faults = function(_, plan)
    return lists.map(checklist.all_items(plan), function(item) return item.window.name end)
  end,
  why_not = function(_, names) return not names[1] and "no common fault applies" or nil end,
  item = function(plan, index) return (checklist.item_at(plan, index)) end,
  is_promising = is_promising,
  draw = function(context)
    local traits, item, lap = context.traits, checklist.item_at(context.plan, context.index)
    local random, window = randoms.stream(context.seed, "checklist"), item.window
    local shift = lap > 0 and random:upto(9) / 10 or 0
    local nodes = lap > 0 and item.any_of and { targets.pick(random, item.any_of) } or window.nodes
    local after = item.after * 2 ^ math.min(lap, MAX_DOUBLINGS)
    local windows = lists.map({ window, item.restart }, function(one)
      return { name = one.name, kind = one.kind, nodes = nodes, from = one.from + shift,
        to = one.to + shift }
    end)
    local changes = loads.steady(context.plan, window.name,
      item.restart and FILLING_RATE or loads.served(traits, RATE, traits.client_nodes))
    changes["node-count"], changes.faults = plans.USUAL_NODES, windows
    changes["time-limit"] = math.ceil(checklist.end_of(item) + after)
    changes["outlast-timers"] = lap == 0 and traits.is_virtual and item.outlasts_timers or nil
    if not item.restart then
      changes.latency = episodes.LATENCY
    elseif not (traits.roles[2] or traits.roles[1].nodes[2]) then
      changes.concurrency = FILLING_CLIENTS
    end
    return changes
  end,
}
