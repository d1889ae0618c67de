--- The strategy that varies the target, timing, length and load of the common faults, for example
--- killing a node while it starts. The variations that a ✔ requires run first, and their results
--- appear in the checklist table. Later seeds cover every pair of values, such as "kill" with
--- "idle". The strategy needs virtual time.

local lists = require "sim.base.lists"
local variations = require "sim.explore.checklist.variations"

---@type table<sim.Plan, sim.VariedItem[]>
local later_items = setmetatable({}, { __mode = "k" })

---@param plan sim.Plan
---@return sim.VariedItem[]
local function first_items(plan)
  return lists.filter(variations.required(plan), function(item)
    return variations.fits(plan, item)
  end)
end

---@param context sim.SeedContext
---@return sim.Changes
local function draw(context)
  local plan, first = context.plan, first_items(context.plan)
  local item, changes = first[context.index + 1], {}
  if not item then
    later_items[plan] = later_items[plan] or variations.of_all_pairs(plan)
    item = later_items[plan][(context.index - #first) % #later_items[plan] + 1]
  end
  for name, value in pairs(item.changes) do
    changes[name] = value
  end
  return changes
end

---@type sim.Strategy
return {
  name = "variations",
  opening = function(plan) return #first_items(plan) end,
  weight = { moderate = 4, costly = 6 }, is_late = true,
  is_scheduled = true, suits_challenge = true,
  min_seconds = function(_, plan)
    local limits = lists.map(variations.required(plan), function(item)
      return item.changes["time-limit"]
    end)
    return limits[1] and math.min(table.unpack(limits)) or 0
  end,
  faults = function(_, plan)
    return lists.map(variations.required(plan), function(item) return item.window.name end)
  end,
  why_not = function(_, names) return not names[1] and "none applies" or nil end,
  item = function(plan, index) return first_items(plan)[index + 1] end,
  left_out = variations.left_out,
  draw = draw,
}
