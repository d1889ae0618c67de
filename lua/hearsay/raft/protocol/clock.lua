-- The group's time, as one server knows it. A leader writes it into each entry.
--
-- The group's time is the time of the last entry in this server's log, plus the time that
-- `node.now()` has measured since that entry arrived. An entry always arrives after it was created.
-- So between any entry and a later one, the time never goes back, and never advances by more than
-- the real time that has passed. This needs no wall clock: the nodes' clocks only have to run at
-- the same rate.
--
-- A restart loses the time since the last entry. The server recovers it from its leader or from a
-- voter, provided that their log contains this server's last entry.

local node = require "hearsay"

---@class raft.Clock
---@field offset_us integer The group's time minus this node's clock.
local Clock = {}
Clock.__index = Clock

local clock = {}

---@return integer
local function local_us()
  return math.floor(node.now() * 1e6 + 0.5)
end

--- Returns a clock that starts at 0.
---@return raft.Clock
function clock.new()
  return setmetatable({ offset_us = -local_us() }, Clock)
end

--- Sets the clock, which may move it back.
---@param time_us integer the time of the entry or snapshot that now ends the log
function Clock:set(time_us)
  self.offset_us = time_us - local_us()
end

--- Advances the clock to another server's time, if that time is later.
---@param time_us integer the time at a server whose log contains this server's last entry
function Clock:catch_up(time_us)
  self.offset_us = math.max(self.offset_us, time_us - local_us())
end

---@return integer
function Clock:now_us()
  return self.offset_us + local_us()
end

return clock
