--- Chooses a load under which clients can see the damage that a bug does. A search triggers a bug
--- far more often than Maelstrom's load reveals it: the next write hides a lost write, and nobody
--- reads from the replica that is wrong. Some seeds keep Maelstrom's load, since other bugs need
--- its conflicts, reads and cas operations.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local loads = {}

--- Only the `dense load` strategy, which has no faults, uses this load style. Each of its
--- transactions writes just one key, so a fault could never leave one partly applied.
loads.WRITE_SKEW = "write-skew"

--- The most clients that a search chooses for a workload with a model. With twice as many, the
--- model's own search may run out of budget even on a correct service.
loads.MODEL_CLIENTS = 12

-- The share of seeds that get a random --load-style, if their strategy prefers none of the
-- workload's styles.
local STYLE_SHARE = 0.7
-- values of --read-back; with 0, writes are read back only at the end
local READ_BACK = { 0, 0, 0, 0.3 }
local EARLY_SHARE = 0.25
local NO_READS = "writes-only" -- reads during the load would defeat this load style

--- Adds --load-style and --read-back to the options of a seed, if the workload has them.
---@param changes sim.Changes
---@param seed integer
---@param traits sim.Traits
---@param preferred? {load_styles: string[], read_back: number[]} the values that suit the seed's
---   faults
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

--- Returns the rate to request so that a cluster serves `rate` operations per second, even if only
--- its leader accepts requests.
---@param traits sim.Traits
---@param rate number
---@param nodes integer
---@return number
function loads.served(traits, rate, nodes)
  return traits.may_refuse and not traits.has_sockets and rate * nodes or rate
end

--- Returns the load for a run of the checklist. Each node gets several clients, since some may be
--- waiting for a time-out. If the fault restarts nodes, each key is written only once, because a
--- later write would hide a lost write.
---@param plan sim.Plan
---@param fault string
---@param rate number operations per second for a fast program; a slow program gets fewer
---@return sim.Changes
function loads.steady(plan, fault, rate)
  local traits = plan.traits
  local style = faults.get(fault).erases_memory and "write-once" or "unique-values"
  return { concurrency = { count = 4, per_node = true },
    rate = tonumber(("%.2g"):format(math.min(rate / traits.clock.scale, plan.max_rate or rate))),
    ["load-style"] = lists.contains(traits.load_styles, style) and style or nil,
    ["read-back"] = traits.reads_back and 0 or nil }
end

--- Ends the load early in some seeds, while the faults continue. Otherwise later operations would
--- repair the damage of a lost message. Seeds with --read-back are left alone, since its reads
--- would count towards --operations.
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
