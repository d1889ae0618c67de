--- The marks of a verdict, and what each one means for the exit status.

--- Maelstrom accepts a run with the mark DEFECT or DOUBT, or gives no verdict on it. We have proof
--- of a defect, or know that the run shows too little.
---@alias sim.Mark "VALID"|"DOUBT"|"DEFECT"|"UNKNOWN"|"INVALID"

---@alias sim.Validity true|false|"unknown" Maelstrom's verdict

local marks = {
  --- From the best to the worst.
  ---@type sim.Mark[]
  all = { "VALID", "DOUBT", "DEFECT", "UNKNOWN", "INVALID" },
}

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
