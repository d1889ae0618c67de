--- Records the programs that this machine cannot run or build, for example because a compiler is
--- missing. Callers can then tell such a failure from a bug in the program.

local failure = require "sim.base.failure"

local obstacles = {}

local is_blocked = {} ---@type table<string, boolean> keyed by the program's path

--- Raises a failure, and records the program as blocked, if this machine lacks something that the
--- program needs.
---@param is_available any
---@param path string the path of the program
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
