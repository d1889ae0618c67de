--- Runs a user's busted spec in this process, where it finds hearsay.testing.

local failure = require "sim.base.failure"
local machine = require "hearsay.machine"
local probe = require "sim.program.probe"
local system = require "sim.base.system"

local busted = {}

local MISSING = "%s is a busted spec, and busted for Lua 5.4 is not installed. Get it with "
  .. "`sudo apt install lua-busted`, or with `luarocks --lua-version 5.4 install busted`"

---@param path string
---@param field string?
---@return table|string|nil
local function attributes(path, field)
  local mode = system.is_folder(path) and "directory" or system.exists(path) and "file"
  if not mode then
    return nil
  end
  return field and mode or { mode = mode }
end

-- Busted needs a little of three C modules. The executable of the tarball is static and cannot load
-- them, so these take their place.
local STAND_INS = {
  lfs = { attributes = attributes, symlinkattributes = attributes,
    currentdir = function() return system.run("pwd") end,
    chdir = function(path)
      return path == "." or nil, path ~= "." and "cannot change the folder" or nil
    end },
  ["system.core"] = { gettime = machine.now, monotime = machine.now, sleep = machine.wait },
  ["term.core"] = { isatty = function() return false end },
}

--- Whether a script is a spec, by busted's rule for names. A node with such a name is none.
---@param path string
---@param args string[]
---@return boolean
function busted.is_spec(path, args)
  if not path:find("_spec%.lua$") then
    return false
  end
  local node = probe({ path, table.unpack(args) }) or probe({ path })
  return not (node and node.types[1])
end

--- Runs a spec. If a test fails, busted ends the process with status 1.
---@param path string
---@param args string[] busted's own options
---@return integer status
function busted.run(path, args)
  failure.need(package.searchpath("busted.runner", package.path), MISSING:format(path))
  for name, stand_in in pairs(STAND_INS) do
    if not pcall(require, name) then
      package.loaded[name] = stand_in
    end
  end
  local exit = os.exit
  rawset(os, "exit", function(failed) exit(math.min(failed, 1), true) end) -- not 2, or 256
  rawset(_G, "arg", { path, table.unpack(args) })
  require("busted.runner")({ standalone = false })
  return 0
end

return busted
