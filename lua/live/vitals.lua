--- Keeps the facts that a script's event loop reports about itself (core/process/vitals.h), and
--- decides when the host pokes that loop. Other programs report nothing, and get no pokes.
-- @module live.vitals

local POKE = 2 -- seconds between two pokes
local MEMORY = 10 -- seconds for which a long wait counts, so that the status does not flicker

---@class live.Vitals
---@field next_poke number
---@field wait_seconds? integer the longest wait for the disk at the loop's last look
---@field ended_waits table<integer, number> when each earlier value of `wait_seconds` last held
---@field is_memory_full? boolean whether the node refuses new data for lack of memory
---@field has_too_many_tasks? boolean whether it refuses requests for lack of coroutines
local Vitals = {}
Vitals.__index = Vitals

local vitals = {}

---@return live.Vitals
function vitals.new()
  return setmetatable({ next_poke = math.huge, ended_waits = {} }, Vitals)
end

--- Begins the pokes, once the event loop has asked for them. Its vitals are known from then on.
function Vitals:begin()
  self.next_poke, self.wait_seconds, self.is_memory_full = 0, 0, false
end

---@param now number
---@param seconds integer how long a change has waited for its sync
function Vitals:note_wait(now, seconds)
  self.ended_waits[self.wait_seconds or 0], self.wait_seconds = now, seconds
end

--- Returns the longest recent wait for the disk, in seconds.
---@param now number
---@return integer?
function Vitals:longest_wait(now)
  local longest = self.wait_seconds
  for seconds, ended_at in pairs(self.ended_waits) do
    if now > ended_at + MEMORY then
      self.ended_waits[seconds] = nil
    else
      longest = math.max(longest or 0, seconds)
    end
  end
  return longest
end

--- Returns whether the host must poke the program now, and if so schedules the next poke.
---@param now number
---@return boolean
function Vitals:take_poke(now)
  if now < self.next_poke then
    return false
  end
  self.next_poke = now + POKE
  return true
end

return vitals
