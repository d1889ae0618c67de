-- Version 2 of Raft's state has no sessions. Its commands lack the fifth element, and its snapshots
-- have `origins`: by server, {floor, applied = {["number"] = true}}. Both count as session 0.

--- Returns the origins as the rows of hearsay.raft.sessions.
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
