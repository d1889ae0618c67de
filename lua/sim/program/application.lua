--- The files of the application that a server file runs, for `watch`.

local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local application = {}

-- Beside those of scripts and source code. Results, such as .json and .xml, would rerun for ever.
local EXTENSIONS = lists.append({ "sql", "conf", "ini", "toml", "yaml", "yml", "jar", "class" },
  languages.collect("watched"))

--- The modules of a server file. If it uses {dir}, also the files that it names there, and the code
--- and the configuration below that folder.
---@param file sim.ServerFile?
---@return string[]
function application.files(file)
  if not file then
    return {}
  end
  local paths, folder = lists.append({}, file.modules), tree.parent(file.path)
  local sources = file.source .. table.concat(lists.map(file.modules, system.read))
  if not sources:find("{dir}", 1, true) then
    return paths
  end
  for name in sources:gmatch("{dir}(/[^%s\"';:%]]+)") do
    if system.is_file(folder .. name) then
      table.insert(paths, folder .. name)
    end
  end
  lists.append(paths, lists.filter(tree.files(folder), function(path)
    local extension = tree.extension(path)
    return languages.interpreter(extension) or lists.contains(EXTENSIONS, extension)
  end))
  return lists.map(paths, function(path) return (path:gsub("^%./", "")) end)
end

return application
