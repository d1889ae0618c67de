--- The marks of a verdict, and what each one means for the exit status.

--- DEFECT and DOUBT are both shown as "!", and do not change the exit status. DOUBT means that
--- there is a reason to doubt the verdict. DEFECT means that the run proves a bug which does not
--- count, as with --no-strict.
---@alias sim.Mark "VALID"|"DOUBT"|"DEFECT"|"UNKNOWN"|"INVALID"

---@alias sim.Validity true|false|"unknown" whether a run is valid, which decides the exit status

---@class sim.MarksModule
---@field all sim.Mark[]
local marks = {
  all = { "VALID", "DOUBT", "DEFECT", "UNKNOWN", "INVALID" },
}

local RANKS = { VALID = 1, DOUBT = 2, DEFECT = 3, UNKNOWN = 4, INVALID = 5 }
local WORDS = { [true] = "VALID", [false] = "INVALID", unknown = "UNKNOWN" }
local STATUSES = { [true] = 0, [false] = 1, unknown = 2 }

--- Returns the word for a validity, or nil for any other argument.
---@param valid any
---@return "VALID"|"INVALID"|"UNKNOWN"|nil
function marks.word(valid)
  return WORDS[valid]
end

--- The exit status for a validity.
---@param valid sim.Validity
---@return integer
function marks.status(valid)
  return STATUSES[valid]
end

--- Returns the validity that a mark usually implies. DEFECT gives true, although a run with a
--- defect can also have the validity "unknown".
---@param mark sim.Mark
---@return sim.Validity
function marks.validity(mark)
  if mark == "UNKNOWN" then
    return "unknown"
  end
  return mark ~= "INVALID"
end

--- Whether one mark is worse than another.
---@param a sim.Mark
---@param b sim.Mark
---@return boolean
function marks.is_worse(a, b)
  return RANKS[a] > RANKS[b]
end

return marks
