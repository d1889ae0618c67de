--- Provides storage for Lua scripts that run in real time. A simulated node always has a disk, so a
--- real ./node process gets a temporary folder as --data.

local description = require "sim.options.description"
local escape = require "sim.base.escape"
local system = require "sim.base.system"

--- A temporary folder, which is created when a node first needs it. Closing this object deletes it.
---@class sim.DataFolder
---@field path string?
local Folder = {}
Folder.__index = Folder

local data_folder = {}

---@return sim.DataFolder
function data_folder.new()
  return setmetatable({}, Folder)
end

--- Returns the command that starts a node. A Lua script without --data gets this folder as --data.
--- The script takes the folder for a disk only in a run with --disk, as a simulated one does.
---@param opts sim.Description the description of the run, or of one --mix group
---@return string[]
function Folder:command(opts)
  local command, data_at = description.command(opts), opts.program.data_at
  self.path = self.path or data_at and system.run("mktemp -d")
  if data_at and self.path then -- if mktemp failed, the script reports the missing --data
    table.insert(command, data_at, "--data=" .. self.path)
  end
  if opts.program.flags_at and not opts.disk then
    table.insert(command, opts.program.flags_at, "--no-disk")
  end
  return command
end

function Folder:__close()
  if self.path then
    system.run("rm -rf " .. escape.path(self.path))
  end
end

return data_folder
