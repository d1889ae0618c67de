--- Tells whether this machine is overloaded during a run in real time: more threads want a
--- processor than it has.

local machine = require "hearsay.machine"
local system = require "sim.base.system"

---@class sim.Overload
---@field samples integer
---@field crowded integer those in which a thread had to wait

local overload = {}

local SHARE = 0.5 -- of the samples

---@return sim.Overload
function overload.new()
  return { samples = 0, crowded = 0 }
end

--- Takes a sample. Only Linux tells the number; it includes the thread that asks.
---@param self sim.Overload
---@param text string? default: that of /proc/loadavg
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
