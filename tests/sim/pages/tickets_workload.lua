-- As tickets_named.lua, but the checker names no operation.
local named = dofile("tests/sim/pages/tickets_named.lua")

return { operations = named.operations, generator = named.generator, check = function(history)
  local result = named.check(history)
  result.witness = nil
  return result
end }
