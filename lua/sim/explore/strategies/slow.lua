--- The strategy that tests slow timers, such as a cleanup that runs after 5 minutes. It sends
--- requests while each timer fires: first without faults, and then during a long outage of each
--- role. sim.explore.checklist.slow builds those runs. They need virtual time. A script also gets
--- an outage that is long enough for hundreds of retries.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local scales = require "sim.calibration.scales"
local slow = require "sim.explore.checklist.slow"

local NAMED = 4 -- the most timers that the screen lists

---@param plan sim.Plan
---@return {changes: sim.Changes, item: sim.Item?}[]
local function runs_of(plan)
  local fault_free, retrying = slow.fault_free(plan), slow.retrying(plan)
  local runs = { fault_free and { changes = fault_free } }
  for _, item in ipairs(slow.outages(plan)) do
    table.insert(runs, { changes = item.changes, item = item })
  end
  return lists.append(runs, { retrying and { changes = retrying } })
end

---@param plan sim.Plan
---@return sim.Omission[]
local function left_out(plan)
  local reached, missed = scales.split(plan.traits.scales)
  local why_off = slow.why_not(plan)
  if why_off then
    missed = lists.append(reached, missed)
  end
  if plan.is_challenge or not missed[1] then
    return {}
  end
  return { { why = why_off or "the run would take too long",
    name = ("load or outage at the %s of %s s"):format(missed[2] and "timers" or "timer",
      format.list(missed, NAMED, tostring)) } }
end

---@type sim.Strategy
return {
  name = "slow timers", noun = "run around slow timers",
  opening = function(plan) return #runs_of(plan) end,
  weight = {}, is_extra = true, may_be_late = true,
  is_scheduled = true, conflicts = slow.NEEDS_FREE,
  faults = function(_, plan)
    return lists.map(slow.outages(plan), function(item) return item.window.name end)
  end,
  why_not = function(plan)
    return slow.why_not(plan) or not runs_of(plan)[1] and "none applies" or nil
  end,
  item = function(plan, index) return runs_of(plan)[index + 1].item end,
  left_out = left_out,
  draw = function(context) return runs_of(context.plan)[context.index + 1].changes end,
}
