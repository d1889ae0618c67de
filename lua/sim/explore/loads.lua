--- Draws a load that lets damage reach a client. A search triggers a bug far more often than
--- Maelstrom's load shows it: the next write hides a lost one, and nobody asks the replica that is
--- wrong. Some seeds keep Maelstrom's load, since other bugs need its conflicts, reads and cas.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local loads = {}

--- The style for dense loads only. Its transactions write one key, so a fault cannot split them.
loads.WRITE_SKEW = "write-skew"

local STYLE_SHARE = 0.7 -- of the seeds that prefer none of the workload's styles
local READ_BACK = { 0, 0, 0, 0.3 } -- with 0, the changes are read only in the end
local EARLY_SHARE = 0.25
local NO_READS = "writes-only" -- the style that reads during the load would spoil

--- Adds --load-style and --read-back to the options of a seed, if the workload has them.
---@param changes sim.Changes
---@param seed integer
---@param traits sim.Traits
---@param preferred? {load_styles: string[], read_back: number[]} what suits the faults of the seed
function loads.draw(changes, seed, traits, preferred)
  local random = randoms.stream(seed, "load")
  local styles = lists.filter(preferred and preferred.load_styles or {}, function(name)
    return lists.contains(traits.load_styles, name)
  end)
  if not styles[1] and random:unit() < STYLE_SHARE then
    styles = lists.filter(traits.load_styles, function(name) return name ~= loads.WRITE_SKEW end)
  end
  changes["load-style"] = styles[1] and targets.pick(random, styles)
  if traits.reads_back then
    changes["read-back"] = targets.pick(random, preferred and preferred.read_back or READ_BACK)
    if changes["load-style"] == NO_READS then
      changes["read-back"] = 0
    end
  end
end

--- The rate at which a cluster serves so many operations, even if only its leader serves any.
---@param traits sim.Traits
---@param rate number
---@param nodes integer
---@return number
function loads.served(traits, rate, nodes)
  return traits.may_refuse and not traits.has_sockets and rate * nodes or rate
end

--- The load of a run of the checklist. Some of its clients may wait for a time-out. If its fault
--- restarts nodes, each key is written once: a later write would hide a lost one.
---@param plan sim.Plan
---@param fault string
---@param rate number for a quick program
---@return sim.Changes
function loads.steady(plan, fault, rate)
  local traits = plan.traits
  local style = faults.get(fault).erases_memory and "write-once" or "unique-values"
  return { concurrency = { count = 4, per_node = true },
    rate = tonumber(("%.2g"):format(math.min(rate / traits.clock.scale, plan.max_rate or rate))),
    ["load-style"] = lists.contains(traits.load_styles, style) and style or nil,
    ["read-back"] = traits.reads_back and 0 or nil }
end

--- Lets the load of some seeds end early, while the faults go on. Otherwise later operations repair
--- what a lost message has left out. The reads of --read-back would count as operations too.
---@param changes sim.Changes with a rate and a time limit
---@param seed integer
function loads.end_early(changes, seed)
  local random = randoms.stream(seed, "load's end")
  if not changes["read-back"] and random:unit() < EARLY_SHARE then
    changes.operations =
      math.ceil(changes.rate * changes["time-limit"] * (0.1 + 0.5 * random:unit()))
  end
end

return loads
