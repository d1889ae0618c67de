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

--- Takes a statement of the kind "has". Ignores those that are about something else.
---@param subject string
---@param value string
function Vitals:take(subject, value)
  if subject == "use for pokes" then
    self.next_poke, self.sync_age_seconds, self.is_memory_full = 0, 0, false
  elseif subject == "synced for seconds" then
    self.sync_age_seconds = math.tointeger(tonumber(value))
  elseif subject == "full memory" then
    self.is_memory_full = value == "1"
  elseif subject == "too many tasks" then
    self.has_too_many_tasks = value == "1" or nil
  end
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
