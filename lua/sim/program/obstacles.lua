--- Remembers the programs that this machine cannot run or build. That is no fault of theirs.

local failure = require "sim.base.failure"

local obstacles = {}

local is_blocked = {} ---@type table<string, boolean> by path

--- Raises a failure unless this machine has what a program needs.
---@param is_available any
---@param path string of the program
---@param why string
function obstacles.need(is_available, path, why)
  is_blocked[path] = not is_available
  failure.need(is_available, why)
end

--- Whether this machine lacked something that a program needs.
---@param path string
---@return boolean
function obstacles.has(path)
  return is_blocked[path] == true
end

return obstacles
