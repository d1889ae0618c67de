-- The group's time, as one server knows it. A leader writes it into each entry.
--
-- It is the time of the last entry in this server's log, plus what `node.now()` has measured since
-- that entry arrived. An entry arrives after it was made. So from any entry of a log to a later
-- one, the time does not go back, and does not advance by more than has really passed. That needs
-- no wall clock, and no agreement between clocks but on their rate.
--
-- A restart loses the time since the last entry. The server gets it back from one whose log has all
-- of its own: from its leader, or from a voter.

local node = require "hearsay"

---@class raft.Clock
---@field offset_us integer from this node's clock
local Clock = {}
Clock.__index = Clock

local clock = {}

---@return integer
local function local_us()
  return math.floor(node.now() * 1e6 + 0.5)
end

--- A clock that shows 0.
---@return raft.Clock
function clock.new()
  return setmetatable({ offset_us = -local_us() }, Clock)
end

---@param time_us integer that of an entry or a snapshot with which the log now ends
function Clock:set(time_us)
  self.offset_us = time_us - local_us()
end

---@param time_us integer from the clock of a server that has the last entry of this log
function Clock:catch_up(time_us)
  self.offset_us = math.max(self.offset_us, time_us - local_us())
end

---@return integer
function Clock:now_us()
  return self.offset_us + local_us()
end

return clock
