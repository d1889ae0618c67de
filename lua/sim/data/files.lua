--- Finds the files in a node's folder, and tells logs from other files.

local failure = require "sim.base.failure"
local folders = require "hearsay.folders"
local sorted = require "hearsay.sorted"

local MAX_DEPTH = 16 -- links can make a circle
local MAGIC = "HEARSAY\n" -- see core/store/wal_format.c

local files = { MAGIC_BYTES = #MAGIC }

---@param root string
---@param start string the path of a subfolder, with its slash; or ""
---@param into string[]
local function add_files(root, start, into)
  local path = root .. "/" .. start
  failure.need(select(2, start:gsub("/", "")) <= MAX_DEPTH, path .. " is nested too deeply")
  local kinds, why = folders.list(path)
  for _, name in ipairs(sorted.keys(failure.need(kinds, why))) do
    if kinds[name] == "folder" then
      add_files(root, start .. name .. "/", into)
    elseif kinds[name] == "file" then
      table.insert(into, start .. name)
    end
  end
end

--- Lists the files in a folder and its subfolders. Raises a failure if one cannot be listed.
---@param root string
---@return string[] paths relative to the folder, in order
function files.below(root)
  local paths = {}
  add_files(root, "", paths)
  return paths
end

--- Whether a file that begins with these bytes is a log of hearsay.log.
---@param start string
---@return boolean
function files.is_log(start)
  return start:sub(1, #MAGIC) == MAGIC
end

return files
