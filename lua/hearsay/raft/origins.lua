-- Version 2 of Raft's disk format has no sessions. Its commands lack the fifth element, and its
-- snapshots have `origins` instead, which maps each server to {floor, applied = {["number"] =
-- true}}. We treat all of its requests as belonging to session 0.

--- Converts `origins` to the rows that sessions.new in hearsay.raft.sessions takes.
---@param origins table<string, {floor: integer, applied: table<string, true>}>
---@return any[][]
return function(origins)
  local rows = {}
  for origin, known in pairs(origins) do
    local numbers = {}
    for number in pairs(known.applied) do
      table.insert(numbers, tonumber(number))
    end
    table.insert(rows, { origin, 0, 0, known.floor, numbers })
  end
  return rows
end
