--- Finds a project's own environment: a virtual one of Python, or the commands that npm installed.

local launch = require "sim.program.launch"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local environments = {}

local FOLDERS = { ".venv", "venv", "env" }

--- Whether a file is a command that was installed into such an environment.
---@param path string
---@return boolean
function environments.has_command(path)
  local folder = path:match("^(.*)/bin/[^/]+$")
  return system.is_file(path) and (path:find("/node_modules/%.bin/[^/]+$") ~= nil
    or folder ~= nil and system.is_file(folder .. "/pyvenv.cfg"))
end

--- The Python of the environment nearest to a script, unless the script names its own by a path.
---@param path string
---@param root string the repository, above which nothing counts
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
