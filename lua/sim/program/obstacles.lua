--- Records the programs that this machine cannot run or build, for example because a compiler is
--- missing. Callers can then tell such a failure from a bug in the program.

local failure = require "sim.base.failure"

local obstacles = {}

local is_blocked = {} ---@type table<string, boolean> keyed by the program's path
local missing_tools = {} ---@type table<string, string?> keyed by the program's path

--- Raises a failure, and records the program as blocked, if this machine lacks something that the
--- program needs.
---@param is_available any
---@param path string the path of the program
---@param why string
---@param tool string? the name of the compiler or interpreter that the program needs
function obstacles.need(is_available, path, why, tool)
  is_blocked[path], missing_tools[path] = not is_available, tool
  failure.need(is_available, why)
end

--- Whether this machine lacked something that a program needs.
---@param path string
---@return boolean
function obstacles.has(path)
  return is_blocked[path] == true
end

--- Returns the compiler or interpreter that a program needs and this machine lacks, or nil.
---@param path string
---@return string?
function obstacles.missing_tool(path)
  return is_blocked[path] and missing_tools[path] or nil
end

return obstacles
