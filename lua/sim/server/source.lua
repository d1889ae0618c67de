--- Reads a Lua file, and decides whether it is a server file or a node script. This module is
--- separate so that a run of a script does not have to load the server modules.

local bundle = require "hearsay.bundle"
local inputs = require "hearsay.inputs"
local system = require "sim.base.system"

local source = {
  --- The module that a server file requires.
  MODULE = "sim.server",
}

--- Returns the text of a file on disk, or of a file embedded in the Hearsay executable.
---@param path string
---@return string?
function source.read(path)
  inputs.note(path)
  return bundle.read(path) or system.read(path)
end

--- Finds a module that a server file requires. Raises an error if it is not beside that file.
---@param file string the path of the server file
---@param name any
---@return string text
---@return string path
function source.beside(file, name)
  local path = type(name) == "string" and name:find("^[%w_][%w_.-]*$")
    and (file:match("^.*/") or "") .. name:gsub("%.", "/") .. ".lua"
  local text = path and source.read(path)
  if not path or not text then
    error(("no module %s: a server file can require %s, hearsay.json and the Lua files beside it")
      :format(tostring(name), source.MODULE), 0)
  end
  return text, path
end

--- Returns whether a Lua file is a server file, that is, whether it requires sim.server when it
--- runs in the sandbox for server files.
---@param path string
---@return boolean
function source.is_server_file(path)
  local text, has_asked = source.read(path) or "", false
  if not text:find(source.MODULE, 1, true) then
    return false
  end
  local sandbox = require("sim.server.sandbox").new(0, function(name)
    if name ~= source.MODULE then
      return nil, source.beside(path, name)
    end
    has_asked = true
    error("this is enough", 0)
  end)
  local chunk = sandbox:load(text, path)
  if chunk then
    sandbox:call(chunk)
  end
  return has_asked
end

return source
