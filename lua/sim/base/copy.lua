--- Returns a shallow copy of a table, perhaps with some fields replaced.
---@generic T: table
---@param from T
---@param changes table? the fields to replace; the value false removes a field
---@return T
return function(from, changes)
  local copy = {}
  for key, field in pairs(from) do
    copy[key] = field
  end
  for key, field in pairs(changes or {}) do
    copy[key] = field or nil
  end
  return copy
end
