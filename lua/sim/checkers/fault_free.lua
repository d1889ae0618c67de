--- Decides which acknowledged changes a read must show. A change must be visible once the nodes
--- have had ten seconds without faults to spread it.

local fault_free = {}

-- The fault-free time that nodes get to spread a change. The set and counter workloads wait equally
-- long before their final reads.
local FAULT_FREE_US = 10000000

--- Returns a cutoff time: the read must show every change that was acknowledged before that time.
--- If a fault was active during the read or in the ten seconds before it, the read need not show
--- any change, so the result is -math.huge.
---@param read sim.Operation a completed read
---@param faults sim.Window[]
---@return number # the cutoff, in microseconds
function fault_free.due_before(read, faults)
  local since_us = read.invoke_us - FAULT_FREE_US
  for _, window in ipairs(faults) do
    if window.from_us <= read.complete_us and window.to_us > since_us then
      return -math.huge
    end
  end
  return since_us
end

return fault_free
