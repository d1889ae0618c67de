--- Tells the modules of a program from programs. A file such as handlers/broadcast.py has the name
--- of a challenge. But it cannot run by itself, since its imports start from the program's folder.

local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

-- With these, a script in Python, JavaScript or Ruby asks whether it is the main program.
local MAIN_GUARDS = { "__main__", "require.main", "import.meta.main", "__FILE__" }

local modules = {}

---@param file string
---@param name string
---@return boolean
local function imports(file, name)
  local word = "%f[%w_]" .. name:gsub("%p", "%%%0") .. "%f[^%w_]"
  for line in (system.read_text(file) or ""):gmatch("[^\n]+") do
    if (line:find("%f[%w]import%f[%W]") or line:find("%f[%w]require")) and line:find(word) then
      return true
    end
  end
  return false
end

--- Whether a script lies in a subfolder of another program, which imports it.
---@param path string
---@param programs string[] the paths of all scripts that may be programs
---@param files string[] all files of the repository
---@return boolean
function modules.is_module(path, programs, files)
  local extension, folder = tree.extension(path), tree.parent(path)
  local owner = lists.find(programs, function(other)
    return tree.extension(other) == extension and tree.parent(other) ~= folder
      and tree.is_below(path, tree.parent(other))
  end)
  local text = owner and system.read_text(path)
  if not (owner and text)
    or lists.find(MAIN_GUARDS, function(guard) return text:find(guard, 1, true) end) then
    return false
  end
  return lists.find(files, function(file)
    local is_test = file:lower():find("test[^/]*$")
    return file ~= path and tree.extension(file) == extension and not is_test
      and tree.is_below(file, tree.parent(owner)) and imports(file, tree.stem(tree.name(path)))
  end) ~= nil
end

return modules
