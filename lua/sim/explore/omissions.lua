--- What a search leaves out, and why: faults that it does not draw, and checks that are off.

local engines = require "sim.engines"
local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local plans = require "sim.explore.plan"
local sources = require "sim.nemesis.sources"

local omissions = {}

-- Whether a fault would mean anything to a program. A script has no threads, and each kill is a
-- power failure for it.
---@param name string
---@param opts sim.Description
---@return boolean
local function is_relevant(name, opts)
  local fault = faults.get(name)
  local only_for = fault.explore.engines or fault.strikes == "threads" and fault.engines
  return not (only_for and opts.engine.is_script)
    and not (fault.why_not and not opts.network) -- region
end

---@param name string
---@param plan sim.Plan
---@param opts sim.Description
---@param wanted {without: string[], challenge: string?}
---@return string
local function why_left_out(name, plan, opts, wanted)
  if lists.contains(wanted.without, name) or faults.implies_any(name, wanted.without) then
    return "--without says so"
  elseif not engines.can(opts.engine, name) then
    return opts.engine.is_virtual and "this engine cannot do that" or "that needs virtual time"
  elseif lists.contains(plan.with_disk, name) or faults.implies_any(name, { "kill" }) then
    return "no disk was noticed; add --also kill"
  end
  return "drawn only with --also"
end

--- Says what is known before the first seed runs.
---@param plan sim.Plan with its survey
---@param opts sim.Description what the user gave
---@param wanted {without: string[], challenge: string?}
---@return {faults: string[], left_out: sim.Omission[], checks_off: sim.Omission[]}
function omissions.of(plan, opts, wanted)
  local survey = plan.survey
  local drawn = lists.append(sources.names(opts), plan.faults)
  lists.append(lists.append(drawn, plan.added), plans.special_faults(plan, survey.has_disk))
  lists.append(drawn, plans.disk_faults(plan, drawn))
  local may_erase = lists.filter(drawn, function(name) return faults.get(name).erases_memory end)[1]
  lists.append(drawn, lists.filter(plan.of_adversary, function(name)
    return may_erase or faults.get(name).strikes ~= "disks"
  end))
  local left_out = lists.map(faults.all, function(name)
    return not lists.contains(drawn, name) and is_relevant(name, opts)
      and { name = name, why = why_left_out(name, plan, opts, wanted) } or nil
  end)
  if wanted.challenge or opts.given.nemesis then
    left_out = { { name = drawn[1] and "other faults" or "faults", why = wanted.challenge
      and "the challenge has none; add --also" or "--nemesis does not name them" } }
  end
  local checks_off = {}
  if not survey.serves and not opts.recovery then
    table.insert(checks_off, { name = "whether nodes get stuck",
      why = survey.why_not_serving .. "; add --recovery 60" })
  elseif survey.may_refuse and not opts.recovery then
    table.insert(checks_off, { name = "whether every node serves again",
      why = "some refuse requests even without faults; one must serve" })
  end
  if survey.needs_converge and not opts.converge then
    table.insert(checks_off, { name = "whether the nodes agree in the end",
      why = "this workload has no final reads; add --converge" })
  end
  return { faults = drawn, left_out = left_out, checks_off = checks_off }
end

return omissions
