--- The installed command has its own copy of the library. This notices when it runs in a clone
--- whose copy differs, since the user then believes that an edit has run.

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

-- The paths in a clone of the files that nodes have loaded, and then those of the simulator.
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

--- The note for the runs so far; nil if no loaded file differs.
---@return string?
function clone.note()
  local landmark = bundle.is_embedded and tree.find_above(".", LANDMARK)
  if not landmark then
    return nil
  end
  local root, edited = landmark:sub(1, -#LANDMARK - 1):gsub("^%./", ""), {}
  for _, name in ipairs(loaded_files()) do
    local theirs = system.read(root .. name)
    local ours = theirs and bundle.read(bundle.root .. "/" .. name)
    if ours then
      inputs.note(root .. name) -- so that `watch` answers a save with this note
    end
    if ours and ours ~= theirs and not lists.contains(edited, root .. name) then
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

--- That note in lines; none if there is no note.
---@param width integer?
---@return string[]
function clone.lines(width)
  local note = clone.note()
  return note and format.wrap("Note: " .. note, (width or COLUMNS) - 2) or {}
end

--- Prints that note to standard error, for output that has no mark.
function clone.print_note()
  for _, line in ipairs(clone.lines()) do
    io.stdout:flush()
    io.stderr:write(line, "\n")
  end
end

return clone
