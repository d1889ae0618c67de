--- Returns a copy of an options table in which the old names are replaced by the new ones.
-- @module hearsay.compat.rename

---@param options table the options of a call; this table is not modified
---@param names table<string, string|false> the new name of each old option; false drops the option
---@return table copy
return function(options, names)
  local copy = {}
  for name, value in pairs(options) do
    if names[name] == nil then
      copy[name] = value
    end
  end
  for old, new in pairs(names) do
    if new and copy[new] == nil then
      copy[new] = options[old]
    end
  end
  return copy
end
