--- The faults that the library says a script survives, although most programs do not. Then explore
--- draws them unasked. It says so with statements of the kind "has".

local tolerances = {}

local FILE = "a replaceable file at "
local FAULTS = { ["replaceable files"] = "new-disk", ["recovery from low memory"] = "low-memory" }

--- The file that each node may lose, once it has said so.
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

--- The names of those faults.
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
