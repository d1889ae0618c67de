--- The strategy that disturbs the calls to a workload's declared services.
--- sim.explore.checklist.services builds its runs. Each service loses requests, loses replies,
--- answers late, and becomes unreachable.

local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local services = require "sim.explore.checklist.services"

---@type sim.Strategy
return {
  name = "services", noun = "faults of the declared services",
  opening = function(plan) return #services.first_items(plan) end,
  weight = { cheap = 16, moderate = 16 },
  is_scheduled = true,
  faults = function(_, plan)
    return lists.map(services.first_items(plan), function(item) return item.window.name end)
  end,
  why_not = function(_, names) return not names[1] and "no fault of a service applies" or nil end,
  item = function(plan, index)
    local item = services.item_at(plan, index)
    return item.is_required and item or nil
  end,
  left_out = function(plan)
    return lists.map(plan.traits.services, function(service)
      return not service.is_called and { name = "faults aimed at each call of " .. service.name,
        why = "a short run without faults did not call it during the load, so its faults may "
          .. "have missed" } or nil
    end)
  end,
  draw = function(context)
    local random = randoms.stream(context.seed, "services")
    return services.changes(context.plan, services.item_at(context.plan, context.index, random))
  end,
}
