--- Finds the unusual faults that a script survives, so that explore can use them without --also.
--- The library declares those faults through statements of the kind "has".

local tolerances = {}

local FILE = "a replaceable file at "
local FAULTS = { ["replaceable files"] = "new-disk", ["recovery from low memory"] = "low-memory" }

--- Returns the file that each node may lose, for the nodes that have declared one so far.
---@param world table
---@return table<string, string> names by node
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
