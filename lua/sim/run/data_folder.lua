--- Provides storage for Lua scripts that run in real time. A simulated node always has a disk, so a
--- real ./node process gets a temporary folder as --data.

local description = require "sim.options.description"
local escape = require "sim.base.escape"
local system = require "sim.base.system"

--- The folder is made when a command first needs it. Closing it removes the files.
---@class sim.DataFolder
---@field path string?
local Folder = {}
Folder.__index = Folder

local data_folder = {}

---@return sim.DataFolder
function data_folder.new()
  return setmetatable({}, Folder)
end

--- The command of a node, with --data if it is a script that has none.
---@param opts sim.Description of the run, or of a group of a mixed cluster
---@return string[]
function Folder:command(opts)
  local command, data_at = description.command(opts), opts.program.data_at
  self.path = self.path or data_at and system.run("mktemp -d")
  if data_at and self.path then -- without a folder, a script that opens a log says so
    table.insert(command, data_at, "--data=" .. self.path)
  end
  return command
end

function Folder:__close()
  if self.path then
    system.run("rm -rf " .. escape.path(self.path))
  end
end

return data_folder
