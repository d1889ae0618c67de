--- Lists what a search will try and what it will leave out, before the first seed runs. The results
--- of the seeds are later added to this list.

local checklist = require "sim.explore.checklist"
local schedule = require "sim.explore.schedule"
local from = require "sim.options.from"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local sources = require "sim.nemesis.sources"

---@class sim.Promises
---@field faults string[] the faults that the search may use
---@field requested string[] the faults that the user has named
---@field left_out sim.Omission[] the faults and strategies that will not be tried
---@field checks_off sim.Omission[]
---@field cells sim.Cell[] the required runs, by role and fault
---@field survey sim.SurveyGap?
---@field styles sim.StrategyCount[]

---@param plan sim.Plan
---@param opts sim.Description
---@return sim.Omission[]
local function checks_off(plan, opts)
  local list, traits = {}, plan.traits
  if not traits.is_known and not opts.recovery then
    table.insert(list, { name = "whether nodes get stuck",
      why = "time ran out during the first run without faults; add --recovery 60" })
  elseif traits.may_refuse and not opts.recovery then
    table.insert(list, { name = "whether every node serves again",
      why = "some nodes refuse requests even without faults, so only one node has to serve" })
  end
  if plan.unavailable then
    table.insert(list, { name = "availability outside the challenge's own test",
      why = ("the fault %s can stop any node"):format(plan.unavailable) })
  end
  if traits.ignores_probes then
    table.insert(list, { name = "the values that nodes return after the load",
      why = "this workload does not set checks_probes" })
  end
  if traits.needs_converge and not (opts.converge or plan.is_challenge or traits.is_maelstroms) then
    table.insert(list, { name = "whether the nodes agree in the end",
      why = traits.reads_back and "this model allows stale reads; add --converge"
        or "this workload has no final reads; add --converge" })
  end
  if traits.unshared and not opts.converge then
    table.insert(list, { name = ('whether the nodes agree on "%s"'):format(traits.unshared),
      why = "the library stores it, but does not share it; add --converge" })
  end
  return list
end

---@param plan sim.Plan a plan whose `traits` are set
---@param opts sim.Description the user's options
---@return sim.Promises
return function(plan, opts)
  local left_out, styles, cells = plans.left_out(plan), {}, {}
  for i, status in ipairs(schedule.statuses(plan)) do
    styles[i] = { name = status.strategy.name, seeds = 0,
      ["why-off"] = status.why_off or status.conflict }
    if status.conflict and not status.why_off then
      table.insert(left_out,
        { name = status.strategy.noun or status.strategy.name, why = status.conflict })
    end
    if status.strategy.left_out and not status.conflict then
      lists.append(left_out, status.strategy.left_out(plan))
    end
    local is_promised = not status.why_off and (status.lacks_time or not status.conflict)
    if status.strategy.item and is_promised then
      cells = checklist.cells(plan)
    end
  end
  local usable = lists.map(plans.faults(plan), function(fault) return fault.name end)
  if plan.rolls_back then
    table.insert(usable, "rollback")
  elseif opts.from and not from.has_steps(opts) then
    table.insert(left_out, { name = "rollback", why = "excluded by --without" })
  end
  return { faults = lists.append(sources.names(opts), usable), left_out = left_out, cells = cells,
    requested = plans.requested(plan, opts), checks_off = checks_off(plan, opts),
    styles = styles,
    survey = plan.traits.is_wrong and "failed" or plan.traits.is_unfinished and "unfinished" or nil,
  }
end
