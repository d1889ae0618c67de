--- Lets `watch` wait until the user saves a file that the last run read or tried to read.

local bundle = require "hearsay.bundle"
local groups = require "sim.options.groups"
local inputs = require "hearsay.inputs"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local program = require "cli.program"
local program_files = require "sim.program.files"
local sorted = require "hearsay.sorted"
local tree = require "sim.program.tree"

local LOOK = 0.05 -- seconds between two polls of the files
-- seconds between two searches for a program's new files; each search starts a process
local SEARCH = 2

local saves = {}

---@type string? the path of a module that was saved after the simulator itself had loaded it
local outdated

-- Removes paths that name the same file, and keeps the shortest path of each file.
---@param paths string[]
---@return string[]
local function distinct(paths)
  local by_file = {}
  for _, path in ipairs(paths) do
    local stamp = machine.stamp(path)
    local key = stamp == 0 and path or tostring(stamp)
    if not by_file[key] or #path < #by_file[key] then
      by_file[key] = path
    end
  end
  local kept = lists.map(sorted.keys(by_file), function(key) return by_file[key] end)
  table.sort(kept)
  return kept
end

--- Adds the files of a run's programs to the watched files.
---@param opts sim.Description
function saves.follow(opts)
  for _, one in ipairs(groups.programs(opts)) do
    program_files.note(one)
  end
end

--- Returns the watched files that exist.
---@return string[]
function saves.files()
  return distinct(lists.filter(inputs.all(), function(path) return machine.stamp(path) ~= 0 end))
end

---@param opts sim.Description
---@return string[]
local function new_files(opts)
  local known, found = inputs.all(), {}
  for _, one in ipairs(groups.programs(opts)) do
    lists.append(found, lists.filter(program_files.list(one), function(path)
      return not lists.contains(known, path)
    end))
  end
  return found
end

---@param path string
---@return boolean
local function is_loaded_here(path)
  local library = bundle.root .. "/lua/"
  local module = path:sub(#library + 1):gsub("%.lua$", ""):gsub("/init$", ""):gsub("/", ".")
  return path:sub(1, #library) == library and package.loaded[module] ~= nil
end

--- Waits until a watched file is saved.
---@param failed sim.Description? the last run's description, if that run failed. A file may have
---   been missing, so a new file of its program then ends the wait too
---@return string[]? # the saved files; nil after Ctrl-C
function saves.await(failed)
  local search_at = machine.now() + SEARCH
  repeat
    local saved = inputs.changed()
    if failed and not saved[1] and machine.now() >= search_at then
      saved = new_files(failed)
      search_at = machine.now() + SEARCH
    end
    if saved[1] and machine.wait(LOOK) then -- an editor may first remove a file, and then write it
      outdated = outdated or lists.find(saved, is_loaded_here)
      return distinct(tree.shortened(saved))
    end
  until not machine.wait(LOOK)
  return nil
end

--- Returns a note for the user if there is no file to edit, or if the simulator still uses the old
--- version of a saved module.
---@param run sim.Run? the last run, if it could start
---@return string?
function saves.note(run)
  if run and run.opts.engine.is_script and not saves.files()[1] then
    return ("this script is built in, so you cannot edit it; %s new --help shows how to "
      .. "get a copy"):format(program.sim)
  end
  return outdated
    and ("the simulator also uses %s, and keeps the old version until you restart watch")
      :format(outdated:sub(#bundle.root + 2))
end

return saves
