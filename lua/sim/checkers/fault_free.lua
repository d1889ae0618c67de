--- How long a node may take to show what it has acknowledged.

local fault_free = {}

local CALM_US = 10000000 -- without faults, as before the final reads of sets and counters

--- The time before which a change must have been acknowledged for a read to show it. A read soon
--- after a fault has to show nothing.
---@param read sim.Operation one that has ended
---@param faults sim.Window[]
---@return number microseconds
function fault_free.due_before(read, faults)
  local since_us = read.invoke_us - CALM_US
  for _, window in ipairs(faults) do
    if window.from_us <= read.complete_us and window.to_us > since_us then
      return -math.huge
    end
  end
  return since_us
end

return fault_free
