--- The strategy that tries every fault early. Random choice alone would leave some faults out of a
--- short search. It first tries each fault that --also names alone, and then groups of the faults
--- that are not on the checklist.

local checklist = require "sim.explore.checklist"
local lists = require "sim.base.lists"
local mixes = require "sim.explore.mixes"
local plans = require "sim.explore.plan"

local TOGETHER = 4 -- faults in one seed, unless the user has named them

-- Returns the faults for each seed of this strategy. First, each fault that the user has named gets
-- a seed of its own. Then come the faults that the checklist does not try, TOGETHER in each seed.
---@param plan sim.Plan
---@return string[][]
local function groups_of(plan)
  local groups, rest, is_listed = {}, {}, {}
  for _, item in ipairs(checklist.items(plan)) do
    is_listed[item.window.name] = true
  end
  local usable = lists.filter(plans.faults(plan), function(one) return one.use ~= "checklist" end)
  for _, fault in ipairs(usable) do
    if fault.is_asked then
      table.insert(groups, { fault.name })
    elseif not is_listed[fault.name] then
      table.insert(rest, fault.name)
    end
  end
  for from = 1, #rest, TOGETHER do
    table.insert(groups, table.move(rest, from, math.min(#rest, from + TOGETHER - 1), 1, {}))
  end
  return groups
end

---@type sim.Strategy
return {
  name = "each fault",
  noun = "run for each fault",
  opening = function(plan) return #groups_of(plan) end,
  weight = {},
  is_scheduled = true, suits_challenge = true,
  faults = function(_, plan)
    local names = {}
    for _, group in ipairs(groups_of(plan)) do
      lists.append(names, group)
    end
    return names
  end,
  why_not = function(_, names) return not names[1] and "the checklist has them all" or nil end,
  draw = function(context)
    return mixes.finish({ nemesis = groups_of(context.plan)[context.index + 1],
      ["nemesis-interval"] = 0.7, ["node-count"] = 3,
      rate = math.min(10, context.plan.max_rate or 10), ["time-limit"] = 6,
      latency = 20, concurrency = { count = 2, per_node = true },
      ["read-back"] = context.traits.reads_back and 0 or nil }, context, true)
  end,
}
