-- The keys that a table itself has, sorted, as one string.
return function(t)
  local keys = {}
  for key in next, t do keys[#keys + 1] = tostring(key) end
  table.sort(keys)
  return table.concat(keys, " ")
end
