--- Computes a short hash of the script that a command runs. `status` compares these hashes to show
-- that a deployment is under way.
-- @module live.script_hash

local script_hash = require "hearsay.internal.script_hash"
local secrets = require "live.secrets"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

--- A script or one of its modules.
---@class live.Source
---@field name string its path in the script's folder
---@field text string

-- Returns a module in the script's folder, if there is one of that name.
---@param folder string with its slash, or ""
---@param module string
---@return live.Source?
local function read_module(folder, module)
  local stem = module:gsub("%.+", "/"):gsub("^/", "")
  for _, name in ipairs({ stem .. ".lua", stem .. "/init.lua" }) do
    local text = system.read(folder .. name)
    if text then
      return { name = name, text = text }
    end
  end
  return nil
end

--- Hashes the script, its parameters except passwords, and the modules in its folder that it
--- requires.
---@param command string[]
---@return string? hash nil if the command names no script on this machine
---@return live.Source[]? sources the script, and then those modules
return function(command)
  for i, word in ipairs(command) do
    local path = word:find("%.lua$") and worlds.find_script(word)
    if path then
      local arguments = secrets.hide(table.move(command, i + 1, #command, 1, {}))
      local sources = { { name = path:match("[^/]*$"), text = system.read(path) or "" } }
      local hash = script_hash.of(sources[1].text, arguments, function(name)
        local module = read_module(path:match("^.*/") or "", name)
        sources[#sources + 1] = module
        return module and module.text
      end)
      return ("%08x"):format(hash & 0xffffffff), sources
    end
  end
  return nil
end
