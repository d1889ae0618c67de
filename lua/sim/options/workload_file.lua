--- Loads the file that -w names. It recognises a node's script, which a user may have swapped with
--- its workload.

local probe = require "sim.program.probe"
local workloads = require "sim.workloads"

---@param path string
---@return table? workload
---@return string? # what is wrong with the file
return function(path)
  local found, why = workloads.load(path)
  local script = not found and probe({ path })
  if script and script.types[1] then
    return nil, "that is a node's script. Name it first, and its workload after -w"
  end
  return found, why
end
