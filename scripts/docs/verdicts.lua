--- The table of codes in results.md.

local codes = require "sim.verdict.codes"

local SIGNS = { VALID = "✔", DOUBT = "!", DEFECT = "!", UNKNOWN = "?", INVALID = "✘",
  OVERLOOKED = "✘", SAME = "that of its symptoms" }

---@return string
return function()
  local lines = { "| code | means | usual mark |", "| --- | --- | --- |" }
  for _, entry in ipairs(codes) do
    table.insert(lines, ("| `%s` | %s | %s |"):format(entry.code, entry.meaning, SIGNS[entry.mark]))
  end
  return table.concat(lines, "\n")
end
