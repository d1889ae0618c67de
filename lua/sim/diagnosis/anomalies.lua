--- Joins the kinds of anomaly that a checker has found, for a headline. The report has them all.

local format = require "sim.base.format"

local NAMED = 3

---@param kinds string[] such as "3 values lost"
---@param beside integer? other kinds that the headline names
---@return string
return function(kinds, beside)
  local named = math.min(#kinds, math.max(1, NAMED - (beside or 0)))
  return table.concat(kinds, ", ", 1, named)
    .. (kinds[named + 1] and " and " .. format.count(#kinds - named, "more kind") or "")
end
