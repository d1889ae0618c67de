--- Finds a project's own environment: a Python virtual environment, or commands installed by npm.

local launch = require "sim.program.launch"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local environments = {}

local FOLDERS = { ".venv", "venv", "env" }

--- Returns whether a file is a command in a virtual environment or in node_modules/.bin.
---@param path string
---@return boolean
function environments.has_command(path)
  local folder = path:match("^(.*)/bin/[^/]+$")
  return system.is_file(path) and (path:find("/node_modules/%.bin/[^/]+$") ~= nil
    or folder ~= nil and system.is_file(folder .. "/pyvenv.cfg"))
end

--- Returns the python executable of the virtual environment nearest to a .py script, such as
--- .venv/bin/python. Returns nil if there is none, or if the script has a #! line other than `env
--- python` or `env python3`.
---@param path string
---@param root string the repository's folder; the search does not go above it
---@return string?
function environments.python_for(path, root)
  local line = tree.extension(path) == "py" and launch.first_line(path)
  if not line or line:find("^#!") and not line:find("^#!%s*%S*/env%s+python3?%s*$") then
    return nil
  end
  local folder = path:match("^(.*)/")
  while folder and #folder >= #root do
    for _, name in ipairs(FOLDERS) do
      local python = ("%s/%s/bin/python"):format(folder, name)
      if environments.has_command(python) then
        return python
      end
    end
    folder = folder:match("^(.*)/")
  end
  return nil
end

return environments
