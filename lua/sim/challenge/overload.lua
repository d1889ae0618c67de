--- Detects whether this machine is overloaded during a run in real time. It is overloaded if most
--- samples find more runnable threads than processors.

local machine = require "hearsay.machine"
local system = require "sim.base.system"

---@class sim.Overload
---@field samples integer
---@field crowded integer the number of samples in which a thread had to wait for a processor

local overload = {}

local SHARE = 0.5 -- the machine is overloaded if more than this share of samples is crowded

---@return sim.Overload
function overload.new()
  return { samples = 0, crowded = 0 }
end

--- Samples the number of runnable threads. Only Linux reports that number, and it includes the
--- calling thread.
---@param self sim.Overload
---@param text string? the text to use in place of /proc/loadavg, for tests
function overload.sample(self, text)
  local runnable = tonumber((text or system.read("/proc/loadavg") or ""):match("(%d+)/%d+"))
  self.samples = self.samples + 1
  self.crowded = self.crowded + ((runnable or 0) - 1 > machine.processors() and 1 or 0)
end

---@param self sim.Overload
---@return boolean
function overload.is_shown(self)
  return self.crowded > SHARE * self.samples
end

return overload
