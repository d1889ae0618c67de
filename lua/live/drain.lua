--- Decides when a draining host may stop its program. A drain begins with SIGTERM or SIGHUP, and
-- gives the node time to send its data to the other nodes. See invariant 8 of live.host.
--
-- The host cannot see whether the program still holds data for a later round of gossip. So it waits
-- until the program has neither sent nor received a message for a third of the --drain limit, or
-- until that limit is reached. Then it closes the program's input.
-- @module live.drain

local LAST_SECONDS = 1 -- the time that a program gets to exit after its input is closed
local REPEAT_SECONDS = 0.2 -- a second signal within this time is ignored: timeout(1) sends two

---@class live.Drain
---@field began number
---@field ends_at number when the program's input is closed at the latest
---@field idle_timeout number seconds without a message that end the drain
---@field kill_at? number when the program is killed; nil until its input is closed
local Drain = {}
Drain.__index = Drain

local drains = {}

---@param now number
---@param limit number the value of --drain, in seconds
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

--- Closes the program's input when that is due. The host calls this on every tick of a drain.
---@param now number
---@param process table? the program, if it runs
---@param active_at number the last time at which the program received or sent a message, or the
---   host had no lease
---@return boolean is_over true if the program is not running, or its time to exit is up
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
