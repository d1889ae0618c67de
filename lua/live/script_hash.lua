--- A short name for the script that a command runs, so that `status` can show a deployment.
-- @module live.script_hash

local digest = require "hearsay.digest"
local parameters = require "hearsay.internal.parameters"
local system = require "sim.base.system"
local worlds = require "hearsay.world"

-- The texts of a script, and of the modules in its folder that it requires by a literal name.
---@param path string
---@return string[]
local function sources_of(path)
  local folder, texts, is_read = path:match("^.*/") or "", { (system.read(path)) }, {}
  for _, text in ipairs(texts) do -- the list grows
    for name in text:gmatch("require[%s(]*[\"']([%w_./-]+)") do
      local stem = folder .. name:gsub("%.", "/")
      local module = not is_read[stem]
        and (system.read(stem .. ".lua") or system.read(stem .. "/init.lua"))
      if module then
        table.insert(texts, module)
      end
      is_read[stem] = true
    end
  end
  return texts
end

--- Hashes the script's sources and its parameters, but not its path.
---@param command string[]
---@return string? hash nil if the command names no script on this machine
return function(command)
  for i, word in ipairs(command) do
    local path = word:find("%.lua$") and worlds.find_script(word)
    if path then
      local arguments = parameters.without_data(table.move(command, i + 1, #command, 1, {}))
      local text = table.concat(sources_of(path), "\0") .. "\0" .. table.concat(arguments, "\0")
      return ("%08x"):format(digest.bytes(text) & 0xffffffff)
    end
  end
  return nil
end
