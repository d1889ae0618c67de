--- Separates the files of a copy of Maelstrom from the user's files. The user may work inside that
--- copy.

local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

-- Any of these paths marks a folder as a release or clone of Maelstrom. The jar alone would not do,
-- since many repositories leave it out.
local SIGNS = { "lib/maelstrom.jar", "src/maelstrom/core.clj", "doc/01-getting-ready",
  "doc/02-echo" }
local ITS_OWN = { "^doc/0%d%-[%l-]+/", "^doc/results%.md$", "^doc/services%.md$",
  "^doc/workloads%.md$", "^doc/protocol%.md$", "^src/maelstrom/" }
local ITS_OWN_IN_A_SUBFOLDER = { "^demo/", "^doc/", "^README%.md$", "^project%.clj$" }

local maelstrom_copies = {}

---@param path string
---@param patterns string[]
---@return boolean
local function has_any(path, patterns)
  return lists.find(patterns, function(pattern) return path:find(pattern) end) ~= nil
end

--- Filters out the files that belong to a copy of Maelstrom, such as its documentation.
---@param root string
---@param files string[] paths below the root
---@return string[]
function maelstrom_copies.without(root, files)
  local is_copy = {}
  return lists.filter(files, function(file)
    for slash in file:gmatch("()/", #root + 1) do
      local folder, rest = file:sub(1, slash - 1), file:sub(slash + 1)
      if is_copy[folder] == nil then
        is_copy[folder] = lists.find(SIGNS, function(sign)
          return system.exists(folder .. "/" .. sign)
        end) ~= nil
      end
      if is_copy[folder] and (has_any(rest, ITS_OWN)
        or not tree.is_below(root, folder) and has_any(rest, ITS_OWN_IN_A_SUBFOLDER)) then
        return false
      end
    end
    return true
  end)
end

return maelstrom_copies
