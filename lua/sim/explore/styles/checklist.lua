--- The style of the checklist (sim.explore.checklist). Its items come first. Later seeds go through
--- them again, at other nodes and times, and with a longer load afterwards.

local checklist = require "sim.explore.checklist"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local RATE = 10 -- operations a second
local LATENCY = 30 -- milliseconds, so that the fault meets requests under way
local CLIENTS = { count = 4, per_node = true } -- some wait for a time-out

-- A page that failed is only lost if the program writes to it no more, and a full disk only strikes
-- a new block. So the load must fill pages.
local FILLING_RATE, FILLING_CLIENTS = 100, { count = 12, per_node = true }
local MAX_DOUBLINGS = 2

-- A later write of the same key would hide one that a restart has lost.
---@param traits sim.Traits
---@param name string of the fault
---@return string?
local function load_style(traits, name)
  local wanted = faults.get(name).erases_memory and "write-once" or "unique-values"
  return lists.contains(traits.load_styles, wanted) and wanted or nil
end

---@type sim.Style
return {
  name = checklist.NAME,
  help = "[one fault affects one role](explore.md#the-checklist), and the load goes on",
  opening = function(plan) return #checklist.items(plan) end,
  weight = { cheap = 1, moderate = 1, costly = 1 },
  is_scheduled = true, suits_challenge = true,
  min_seconds = function(_, plan) return checklist.min_seconds(plan) end,
  faults = function(_, plan)
    return lists.map(checklist.all_items(plan), function(item) return item.window.name end)
  end,
  why_not = function(_, names) return not names[1] and "no everyday fault applies" or nil end,
  draw = function(hand)
    local traits, item, lap = hand.traits, checklist.item_at(hand.plan, hand.turn)
    local random, window = randoms.stream(hand.seed, "checklist"), item.window
    local shift = lap > 0 and random:upto(9) / 10 or 0
    local nodes = lap > 0 and item.any_of and { targets.pick(random, item.any_of) } or window.nodes
    local after = item.after * 2 ^ math.min(lap, MAX_DOUBLINGS)
    local windows = lists.map({ window, item.restart }, function(one)
      return { name = one.name, kind = one.kind, nodes = nodes, from = one.from + shift,
        to = one.to + shift }
    end)
    local rate = item.restart and FILLING_RATE or RATE
    local is_alone = not (traits.roles[2] or traits.roles[1].nodes[2])
    return { ["node-count"] = plans.USUAL_NODES, latency = not item.restart and LATENCY or nil,
      concurrency = item.restart and is_alone and FILLING_CLIENTS or CLIENTS, faults = windows,
      ["time-limit"] = math.ceil(checklist.end_of(item) + after),
      rate = tonumber(("%.2g"):format(math.min(rate / traits.clock.scale,
        hand.plan.max_rate or rate))),
      ["load-style"] = load_style(traits, window.name),
      ["read-back"] = traits.reads_back and 0 or nil }
  end,
}
