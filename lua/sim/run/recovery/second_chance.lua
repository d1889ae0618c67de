--- Retries each kind of operation that never succeeded during the load. In a very short load, even
--- a correct node may fail every cas, for example.

local lists = require "sim.base.lists"
local probing = require "sim.run.recovery.probing"
local readiness = require "sim.run.recovery.readiness"
local timing = require "sim.record.timing"

---@param run sim.Driver
---@param kinds string[] the names of those operations
---@return boolean # true if each kind is answered by some node, or no majority of the nodes is left
return function(run, kinds)
  if not readiness.has_majority(run) then
    return true
  elseif run.opts.recovery then -- its probes have retried each kind already
    return false
  end
  local samples = lists.filter(probing.samples(run.history), function(op)
    return lists.contains(kinds, op.f)
  end)
  local function is_enough(probes)
    return probing.are_all_served(samples, probes)
  end
  local seconds = run.opts.engine.is_virtual and timing.grace(run) or 10
  return is_enough(probing.run(run, samples, seconds, is_enough))
end
