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

--- Lists the Lua modules that a server file requires. If the file or a module mentions {dir}, the
--- server file's folder, this also lists each file named as {dir}/NAME, and the code and
--- configuration files below that folder.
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
  lists.append(paths, lists.filter(tree.files(folder, nil, nil, true), function(path)
    local extension = tree.extension(path)
    return languages.interpreter(extension) or lists.contains(EXTENSIONS, extension)
  end))
  return lists.map(paths, function(path) return (path:gsub("^%./", "")) end)
end

return application
