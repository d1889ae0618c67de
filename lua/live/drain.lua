--- Decides when a node that got SIGTERM has sent all its data: see invariant 8 of live.host.
--
-- The host cannot see what a program holds back for its next round. So it waits until the program
-- has had no message for a third of the limit. Then it closes the program's input.
-- @module live.drain

local LAST_SECONDS = 1 -- for a program to end after its input is closed
local REPEAT_SECONDS = 0.2 -- in which a second signal is ignored, since timeout(1) sends two

---@class live.Drain
---@field began number
---@field ends_at number
---@field idle_timeout number seconds without a message that end the drain
---@field kill_at? number once the input is closed
local Drain = {}
Drain.__index = Drain

local drains = {}

---@param now number
---@param limit number seconds
---@return live.Drain
function drains.new(now, limit)
  return setmetatable({ began = now, ends_at = now + limit, idle_timeout = limit / 3 },
    Drain)
end

--- Handles a second SIGTERM, which ends the wait.
---@param now number
function Drain:hurry(now)
  if now > self.began + REPEAT_SECONDS then
    self.ends_at = now
  end
end

--- Closes the program's input when that is due.
---@param now number
---@param process table? the program, if it runs
---@param active_at number when it last got or sent a message, or the host had no lease
---@return boolean is_over
function Drain:advance(now, process, active_at)
  if not process then
    return true
  elseif not self.kill_at and now >= math.min(self.ends_at, active_at + self.idle_timeout) then
    process:close_input()
    self.kill_at = now + LAST_SECONDS
  end
  return self.kill_at ~= nil and now >= self.kill_at
end

return drains
