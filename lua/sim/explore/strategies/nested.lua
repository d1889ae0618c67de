--- The strategy that injects one fault during another, for example restarting an application while
--- its database is paused. The checklist requires some of these combinations before it gives a ✔,
--- so the strategy's first seeds run those. Its later seeds go through all combinations in turn.

local lists = require "sim.base.lists"
local nested = require "sim.explore.checklist.nested"
local variations = require "sim.explore.checklist.variations"

---@param plan sim.Plan
---@param items sim.VariedItem[]
---@return sim.VariedItem[]
local function fitting(plan, items)
  return lists.filter(items, function(item) return variations.fits(plan, item) end)
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local plan, changes = context.plan, {}
  local first, later = fitting(plan, nested.required(plan)), fitting(plan, nested.all(plan))
  local item = first[context.index + 1] or later[(context.index - #first) % #later + 1]
  for name, value in pairs(item.changes) do
    changes[name] = value
  end
  return changes
end

---@type sim.Strategy
return {
  name = "nested faults",
  opening = function(plan) return #fitting(plan, nested.required(plan)) end,
  weight = { costly = 4 }, is_late = true,
  is_scheduled = true,
  min_seconds = function(_, plan)
    local limits = lists.map(nested.required(plan), function(item)
      return item.changes["time-limit"]
    end)
    return limits[1] and math.min(table.unpack(limits)) or 0
  end,
  faults = function(_, plan)
    return lists.map(nested.required(plan), function(item) return item.window.name end)
  end,
  why_not = function(_, names) return not names[1] and "no role calls another" or nil end,
  item = function(plan, index) return fitting(plan, nested.required(plan))[index + 1] end,
  draw = draw,
}
