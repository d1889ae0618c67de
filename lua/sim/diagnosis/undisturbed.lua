--- Tells whether a fault may explain what happened in some period of a run.

local faults = require "sim.nemesis.faults"
local lists = require "sim.base.lists"

--- Returns true if no fault was in effect between two times, which count from the load's beginning.
---@param run sim.Run|sim.Driver
---@param from_us integer
---@param to_us integer
---@return boolean
return function(run, from_us, to_us)
  return not lists.find(run.faults, function(fault)
    return fault.from_us <= to_us and from_us <= faults.end_us(fault)
  end)
end
