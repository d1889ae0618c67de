--- What faults really did: the messages that they lost, the nodes that they killed. A fault without
--- any effect is idle.

local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

--- What one kind of fault did in a run, or in several.
---@class sim.Effects
---@field fault string its name
---@field windows integer how often it began
---@field effects integer? in the unit of the fault; nil if it does not count them
---@field seeds integer? of several runs, those in which it struck

local effects = {}

--- Whether a fault has had its own effect, as far as anybody knows. A power failure that loses no
--- write has none, although it strikes its node (sim.record.timeline).
---@param of sim.Effects
---@return boolean
function effects.has_any(of)
  return of.windows > 0 and of.effects ~= 0
end

--- Says what a fault did that has stopped nodes without its own effect; nil for any other.
---@param of sim.Effects
---@return string?
function effects.stop_only(of)
  local fault = faults.traits(of.fault)
  local effect = fault.strikes == "nodes" and fault.erases_memory and fault.effect
  if of.windows > 0 and of.effects == 0 and effect and effect.idle then
    return ("stopped nodes, but %s no %s, since %s"):format(effect.verb, effect.noun, effect.idle)
  end
  return nil
end

--- Adds up the windows of a run.
---@param names string[] the faults that its options ask for
---@param windows sim.Window[]
---@return sim.Effects[] in the order of the names
function effects.of(names, windows)
  local list, by_name = json.array(), {}
  for _, name in ipairs(names) do
    if not by_name[name] then
      by_name[name] = { fault = name, windows = 0 }
      table.insert(list, by_name[name])
    end
  end
  for _, window in ipairs(windows) do
    local sum = by_name[window.fault]
    if sum then
      sum.windows = sum.windows + 1
      sum.effects = window.effects and window.effects + (sum.effects or 0) or sum.effects
    end
  end
  return list
end

--- Adds the effects of a run, or of several, to a sum. The sum is in the order of the names.
---@param sum sim.Effects[]
---@param more sim.Effects[]
function effects.add(sum, more)
  for _, of in ipairs(more) do
    local total = lists.filter(sum, function(other) return other.fault == of.fault end)[1]
    if not total then
      total = { fault = of.fault, windows = 0, seeds = 0 }
      table.insert(sum, total)
    end
    total.windows = total.windows + of.windows
    total.effects = of.effects and of.effects + (total.effects or 0) or total.effects
    total.seeds = total.seeds + (of.seeds or effects.has_any(of) and 1 or 0)
  end
  table.sort(sum, function(a, b) return a.fault < b.fault end)
end

--- Says how often a fault struck, as in "partition lost 120 messages".
---@param of sim.Effects
---@return string
function effects.describe(of)
  local name, effect = format.clean(of.fault), faults.traits(of.fault).effect
  if of.effects and effect and effect.noun == "node" then -- it may strike one node many times
    return ("nodes were %s %s%s"):format(effect.verb,
      of.effects == 1 and "once" or format.count(of.effects, "time"),
      effect.verb:sub(1, #name) == name and "" or " by " .. name)
  elseif of.effects and effect then
    return ("%s %s %s"):format(name, effect.verb, format.count(of.effects, effect.noun))
  end
  return ("%s began %s"):format(name, format.count(of.windows, "time"))
end

return effects
