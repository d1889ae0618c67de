-- Reads the names in the lists that `new` and `new variants` print.

local lists = require "sim.base.lists"

local starters = {}

--- Returns the names under a heading, or none if the list lacks that heading. They stand either
--- behind the heading, with commas, or in the lines below it. Challenges may share a line.
---@param list string
---@param heading string a pattern
---@return string[]
function starters.under(list, heading)
  local section = ("\n" .. list):match("\n" .. heading .. ":(.-)\n[^ ]") or ""
  if section:find("^ ") then
    return lists.matches(section, "[^%s,]+")
  end
  local names = {}
  for line in section:gmatch("[^\n]+") do
    local numbers = lists.matches(line, "  (%d%l?)  ")
    lists.append(names, numbers[1] and numbers
      or { line:match("^  (policy %S+)") or line:match("^  (%S+)") })
  end
  return names
end

return starters
