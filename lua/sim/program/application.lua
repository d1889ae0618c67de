--- Lists the files of the application that a server file runs, so that `watch` can follow them.

local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local application = {}

-- The extensions to watch besides those of scripts. Output formats such as .json and .xml are left
-- out, because every run could rewrite them and trigger another run.
local EXTENSIONS = lists.append({ "sql", "conf", "ini", "toml", "yaml", "yml", "jar", "class" },
  languages.collect("watched"))

--- Returns the modules of a server file. If the file uses {dir}, the list also has the files that
--- it names in that folder, and all code and configuration below the folder.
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
