--- Finds out which unusual faults a script claims to survive, such as `new-disk`, so that explore
--- can use them without --also. Hearsay's Lua library makes those claims for the script, and
--- world:facts("has") lists them.

local tolerances = {}

local FILE = "a replaceable file at "
local FAULTS = { ["replaceable files"] = "new-disk", ["recovery from low memory"] = "low-memory" }

--- Returns the file that each node may lose, for the nodes that have declared one so far.
---@param world table
---@return table<string, string> # the file name for each node id
function tolerances.replaceable_files(world)
  local files = {}
  for _, statement in ipairs(world:facts("has")) do
    if statement.subject == FILE .. statement.node then
      files[statement.node] = statement.value
    end
  end
  return files
end

--- Returns the names of the faults that the script has declared that it survives.
---@param world table
---@return string[]
function tolerances.faults(world)
  local names = {}
  for _, statement in ipairs(world:facts("has")) do
    if FAULTS[statement.subject] then
      table.insert(names, FAULTS[statement.subject])
    end
  end
  return names
end

return tolerances
