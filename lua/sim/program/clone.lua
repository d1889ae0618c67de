--- Warns when the installed `hearsay` runs inside a clone of Hearsay with edited Lua files. The
--- installed command uses its own copy of the library, so the user's edits have no effect.

local bundle = require "hearsay.bundle"
local format = require "sim.base.format"
local inputs = require "hearsay.inputs"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local LANDMARK = "core/main/hearsay.c"
local COLUMNS = 80

local clone = {}

-- Lists the loaded library files by their paths within a clone of Hearsay, such as
-- "lua/sim/store/init.lua". The files that nodes loaded come before the simulator's own modules.
---@return string[]
local function loaded_files()
  local prefix = bundle.root .. "/"
  local names = lists.map(inputs.all(), function(path)
    return path:sub(1, #prefix) == prefix and path:sub(#prefix + 1) or nil
  end)
  table.sort(names)
  for _, module in ipairs(sorted.keys(package.loaded)) do
    local stem = "lua/" .. module:gsub("%.", "/")
    lists.append(names, { stem .. ".lua", stem .. "/init.lua" })
  end
  return names
end

--- Returns a warning that an edited file in the user's clone did not run, because the installed
--- command used its own copy. Returns nil if no loaded file differs from the clone's.
---@return string?
function clone.note()
  local landmark = bundle.is_embedded and tree.find_above(".", LANDMARK)
  if not landmark then
    return nil
  end
  local root, edited = landmark:sub(1, -#LANDMARK - 1):gsub("^%./", ""), {}
  for _, name in ipairs(loaded_files()) do
    local ours = bundle.read(bundle.root .. "/" .. name)
    local theirs = ours and system.read(root .. name)
    if theirs then
      inputs.note(root .. name) -- a save then makes `watch` rerun and show this note
    end
    if theirs and ours ~= theirs and not lists.contains(edited, root .. name) then
      table.insert(edited, root .. name)
    end
  end
  if not edited[1] then
    return nil
  end
  local others = edited[2] and " and " .. format.count(#edited - 1, "other changed file") or ""
  return ("this clone's %s%s did not run, since %s has its own copy; use %ssim"):format(edited[1],
    others, bundle.name, root == "" and "./" or root)
end

--- Prints the warning about edited files that did not run to standard error. Commands use this when
--- they print no verdict to attach the warning to.
function clone.print_note()
  local note = clone.note()
  for _, line in ipairs(note and format.wrap("Note: " .. note, COLUMNS - 2) or {}) do
    io.stdout:flush()
    io.stderr:write(line, "\n")
  end
end

return clone
