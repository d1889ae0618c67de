--- Finds out which unusual faults a script claims to survive, such as `new-disk`, so that explore
--- can use them without --also. Hearsay's Lua library makes those claims for the script.

local lists = require "sim.base.lists"

local tolerances = {}

--- Returns the file that each node may lose, for the nodes that have declared one so far.
---@param world table
---@return table<string, string> # the file name for each node id
function tolerances.replaceable_files(world)
  local files = {}
  for _, fact in ipairs(world:declarations("replaceable file")) do
    files[fact.node] = fact.name
  end
  return files
end

--- Returns the names of the faults that the script has declared that it survives.
---@param world table
---@return string[]
function tolerances.faults(world)
  return lists.map(world:declarations("survived fault"), function(fact) return fact.name end)
end

return tolerances
