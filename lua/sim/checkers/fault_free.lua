--- Decides which acknowledged changes a read must show: those followed by enough fault-free time.

local fault_free = {}

-- the fault-free time that nodes get, as before the final reads of sets and counters
local FAULT_FREE_US = 10000000

--- Returns a deadline: the read must show every change that was acknowledged before it. If a fault
--- was active during the read or shortly before, the read need not show any change, and the
--- deadline is -math.huge.
---@param read sim.Operation a completed read
---@param faults sim.Window[]
---@return number microseconds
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
