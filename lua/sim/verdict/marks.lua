--- The marks of a verdict, and what each one means for the exit status.

--- Maelstrom accepts a run with the mark DEFECT or DOUBT, or gives no verdict on it. We have proof
--- of a defect, or know that the run shows too little.
---@alias sim.Mark "VALID"|"DOUBT"|"DEFECT"|"UNKNOWN"|"INVALID"

---@alias sim.Validity true|false|"unknown" Maelstrom's verdict

local marks = {
  ---@type sim.Mark[]
  all = { "VALID", "DOUBT", "DEFECT", "UNKNOWN", "INVALID" },
}

local RANKS = { VALID = 1, DOUBT = 2, DEFECT = 3, UNKNOWN = 4, INVALID = 5 }
local WORDS = { [true] = "VALID", [false] = "INVALID", unknown = "UNKNOWN" }
local STATUSES = { [true] = 0, [false] = 1, unknown = 2 }

--- The word for Maelstrom's verdict; nil for anything else.
---@param valid any
---@return "VALID"|"INVALID"|"UNKNOWN"|nil
function marks.word(valid)
  return WORDS[valid]
end

--- The exit status for Maelstrom's verdict.
---@param valid sim.Validity
---@return integer
function marks.status(valid)
  return STATUSES[valid]
end

--- Maelstrom's verdict for a mark. A run with a defect may also be unknown.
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

--- The mark of some results, also those of an earlier release. Nil if they have no verdict.
---@param results table see sim.run.results
---@return sim.Mark?
function marks.of(results)
  if results.defects and results["valid?"] ~= false and not results["cannot-judge"] then
    return "DEFECT"
  elseif results.doubt and results["valid?"] == true then
    return "DOUBT"
  end
  return WORDS[results["valid?"]]
end

return marks
