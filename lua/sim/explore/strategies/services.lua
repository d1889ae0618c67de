--- The strategy that disturbs the calls to a workload's declared services.
--- sim.explore.checklist.services builds its runs.

local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local services = require "sim.explore.checklist.services"

---@type sim.Strategy
return {
  name = "services", noun = "faults of the declared services",
  help = "each [declared service](outside.md#a-search) loses requests, loses replies, answers "
    .. "late, and is unreachable",
  needs = "a service that the nodes call",
  opening = function(plan) return #services.required(plan) end,
  weight = { cheap = 16, moderate = 16 },
  is_scheduled = true,
  faults = function(_, plan)
    return lists.map(services.required(plan), function(item) return item.window.name end)
  end,
  why_not = function(_, names) return not names[1] and "no declared service is called" or nil end,
  item = services.item_at,
  left_out = function(plan)
    return lists.map(plan.traits.services, function(service)
      return not service.is_called and { name = "faults of the service " .. service.name,
        why = "no node called it under a load without faults" } or nil
    end)
  end,
  draw = function(context)
    local random = randoms.stream(context.seed, "services")
    return services.changes(context.plan, services.item_at(context.plan, context.index, random))
  end,
}
