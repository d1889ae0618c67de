--- Joins the kinds of anomaly that a checker has found into a phrase for the headline. The phrase
--- names at most three kinds and counts the rest; the report lists them all.

local format = require "sim.base.format"

local NAMED = 3

---@param kinds string[] a phrase for each kind of anomaly, such as "3 values lost"
---@param beside integer? the number of other findings in the same headline
---@return string
return function(kinds, beside)
  local named = math.min(#kinds, math.max(1, NAMED - (beside or 0)))
  return table.concat(kinds, ", ", 1, named)
    .. (kinds[named + 1] and " and " .. format.count(#kinds - named, "more kind") or "")
end
