--- Computes a short hash of the script that a command runs. `status` compares these hashes to show
-- that a deployment is under way.
-- @module live.script_hash

local script_hash = require "hearsay.internal.script_hash"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

--- Hashes the script, its parameters, and the modules in its folder that it requires.
---@param command string[]
---@return string? hash nil if the command names no script on this machine
return function(command)
  for i, word in ipairs(command) do
    local path = word:find("%.lua$") and worlds.find_script(word)
    if path then
      local arguments = table.move(command, i + 1, #command, 1, {})
      local hash = script_hash.of(system.read(path) or "", arguments, function(name)
        local stem = (path:match("^.*/") or "") .. name:gsub("%.", "/")
        return system.read(stem .. ".lua") or system.read(stem .. "/init.lua")
      end)
      return ("%08x"):format(hash & 0xffffffff)
    end
  end
  return nil
end
