--- Reads a Lua file, and tells a server file from a script without loading the code for servers.

local bundle = require "hearsay.bundle"
local system = require "sim.base.system"

local source = {
  --- The module that a server file requires.
  MODULE = "sim.server",
}

--- The text of a file, which may be inside the executable.
---@param path string
---@return string?
function source.read(path)
  return bundle.read(path) or system.read(path)
end

--- Whether a Lua file is a server file: it requires sim.server when it runs in their sandbox.
---@param path string
---@return boolean
function source.is_server_file(path)
  local text, has_asked = source.read(path) or "", false
  if not text:find(source.MODULE, 1, true) then
    return false
  end
  local sandbox = require("sim.server.sandbox").new(0, function(name)
    has_asked = name == source.MODULE
    error("this is enough", 0)
  end)
  local chunk = sandbox:load(text, path)
  if chunk then
    sandbox:call(chunk)
  end
  return has_asked
end

return source
