--- Restores functions and fields that built-in faults used in earlier releases, because a custom
--- fault may be a copy of such a fault.

local lifecycle = require "sim.nemesis.lifecycle"
local stops = require "sim.nemesis.stops"
local triggers = require "sim.nemesis.triggers"

local faults = {}

---@param verb string
---@param halt fun(world: table, id: string): integer
---@return sim.Begin
local function at_call(verb, halt)
  return triggers.at_disk_call({ verb = verb, halt = halt })
end

---@param cluster table
---@return integer
local function count_lost_writes(cluster)
  local count = 0
  for _, id in ipairs(cluster.nodes) do
    count = count + lifecycle.lost_writes(cluster.world, id)
  end
  return count
end

--- Puts the old functions back into their modules. Call it before a custom fault is loaded.
function faults.install()
  triggers.at_call, stops.count_lost_writes = at_call, count_lost_writes
end

--- Wraps the `begin` of a custom fault, so that its cluster has the old field `churn_rate`.
---@param fault table
---@return table
function faults.adapt(fault)
  local begin = fault.begin
  if type(begin) == "function" then
    function fault.begin(cluster, ...)
      cluster.churn_rate = cluster.opts.churn_rate
      return begin(cluster, ...)
    end
  end
  return fault
end

return faults
