--- Remembers the results in which one of our checkers has found operations that no order explains.
--- Later operations cannot undo that, whereas a value that a read lacks may still arrive. A user's
--- workload often returns such a result as its own, and the result has no field that says so.

local refutations = {}

---@type table<table, true?>
local known = setmetatable({}, { __mode = "k" })

--- Records a result as a refutation if `is_refuted` is true, and returns the result.
---@param result table
---@param is_refuted boolean
---@return table
function refutations.note(result, is_refuted)
  known[result] = is_refuted or nil
  return result
end

---@param result table
---@return boolean
function refutations.has(result)
  return known[result] == true and result["valid?"] == false
end

return refutations
