--- Shortens file paths for reports, and handles the file patterns of --faults, such as pg_wal/*. A
--- pattern matches the last components of a path, and a star matches any part of one component.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local files = {}

local SHOWN = 3

--- Whether a text can be a pattern in --faults.
---@param text string
---@return boolean
function files.is_pattern(text)
  return text:find("^[%w_.*/+-]*[%w_.*+-]$") ~= nil and not text:find("//", 1, true)
end

--- Shortens a path so that it begins at its last component with a lower-case letter. For example,
--- /data/pg_wal/0001 becomes pg_wal/0001.
---@param path string
---@return string
function files.shorten(path)
  local names = lists.matches(path, "[^/]+")
  for first = #names, 1, -1 do
    if names[first]:find("%l") then
      return table.concat(names, "/", first)
    end
  end
  return names[#names] or ""
end

--- Returns a pattern for all files whose names differ from this path only in numbers, such as
--- pg_wal/* or *.sst.
---@param path string
---@return string
function files.kind_of(path)
  local kind = files.shorten(path):gsub("%w+", function(word)
    return word:find("^%x*%d%x*$") and "*" or word:gsub("%d+", "*")
  end)
  return (kind:gsub("[^%w_./+-]+", "*"))
end

--- Returns the short names of some files as one string, or nil if no path has a name.
---@param paths string[]
---@return string?
function files.describe(paths)
  local names = {}
  for _, path in ipairs(paths) do
    local name = format.clean(files.shorten(path))
    if name ~= "" and not lists.contains(names, name) then
      table.insert(names, name)
    end
  end
  return names[1] and format.list(names, SHOWN, tostring)
end

--- Splits the argument of a disk fault into a call and a file pattern. For example, "sync/pg_wal/*"
--- gives "sync" and "pg_wal/*".
---@param kind string
---@return string call
---@return string? pattern
function files.split(kind)
  local call, pattern = kind:match("^([^/]*)/(.*)$")
  return call or kind, pattern
end

return files
