--- Retries each kind of operation that never succeeded during the load. In a very short load, even
--- a correct node may fail every cas, for example.

local lists = require "sim.base.lists"
local probing = require "sim.run.recovery.probing"
local readiness = require "sim.run.recovery.readiness"

-- Sets `has_recovered` if each kind is answered by some node, or if no majority of the nodes is
-- left.
---@param run sim.Driver
---@param progress sim.Progress
---@return boolean
local function attempt(run, progress)
  local samples = lists.filter(probing.samples(run.history), function(op)
    return lists.contains(run.kinds_without_success, op.f)
  end)
  local function is_enough(probes)
    return probing.are_all_served(samples, probes)
  end
  run.has_recovered = not readiness.has_majority(run)
    or is_enough(probing.run(run, samples, progress.seconds, is_enough)) or nil
  return run.has_recovered == true
end

return { attempt = attempt }
