--- Counts what faults really did, such as the messages that they lost and the nodes that they
--- killed. The code calls a fault without any effect "idle".

local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"

--- What one kind of fault did, in one run or summed over several runs. For example, `partition`
--- began 3 times and lost 120 messages.
---@class sim.Effects
---@field fault string the name of the fault
---@field windows integer how many times the fault began
---@field effects integer? how many things it affected, such as messages lost or nodes killed; nil
---   if the fault keeps no such count
---@field seeds integer? the number of runs in which the fault had an effect; set only in a sum

local effects = {}

--- Whether a fault began and had an effect, such as losing a message. If the fault keeps no count
--- of effects, beginning is enough. The `power` fault counts lost writes, so it can stop a node and
--- still have no effect.
---@param of sim.Effects
---@return boolean
function effects.has_any(of)
  return of.windows > 0 and of.effects ~= 0
end

--- Describes a fault that stopped nodes but had no other effect, as in "stopped nodes, but
--- discarded no unsynced write, since all data was synced". Otherwise returns nil.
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

--- Counts how often each kind of fault began in a run, and adds up its effects.
---@param names string[] the faults that the run's options ask for
---@param windows sim.Window[]
---@return sim.Effects[] # one entry for each distinct name, in the order of `names`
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

--- Adds the effects of one or more runs to a sum, which stays sorted by the name of the fault.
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

--- Describes the effects of a fault, as in "partition lost 120 messages".
---@param of sim.Effects
---@return string
function effects.describe(of)
  local name, effect = format.clean(of.fault), faults.traits(of.fault).effect
  if of.effects and effect and effect.noun == "node" then -- the same node may be counted many times
    return ("nodes were %s %s%s"):format(effect.verb,
      of.effects == 1 and "once" or format.count(of.effects, "time"),
      effect.verb:sub(1, #name) == name and "" or " by " .. name)
  elseif of.effects and effect then
    return ("%s %s %s"):format(name, effect.verb, format.count(of.effects, effect.noun))
  end
  return ("%s began %s"):format(name, format.count(of.windows, "time"))
end

return effects
