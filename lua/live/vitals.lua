--- Keeps the facts that a script's event loop reports about itself (core/process/vitals.h), and
--- decides when the host pokes that loop. Other programs report nothing, and get no pokes.
-- @module live.vitals

local POKE = 2 -- seconds between two pokes

---@class live.Vitals
---@field next_poke number
---@field sync_age_seconds? integer how long the oldest unfinished sync has lasted; 0 without one
---@field is_memory_full? boolean whether the node refuses new data for lack of memory
---@field has_too_many_tasks? boolean whether it refuses requests for lack of coroutines
local Vitals = {}
Vitals.__index = Vitals

local vitals = {}

---@return live.Vitals
function vitals.new()
  return setmetatable({ next_poke = math.huge }, Vitals)
end

--- Begins the pokes, once the event loop has asked for them. Its vitals are known from then on.
function Vitals:begin()
  self.next_poke, self.sync_age_seconds, self.is_memory_full = 0, 0, false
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
