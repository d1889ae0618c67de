--- Distinguishes a program's data files from the other files that it writes, such as logs and
--- caches.

local lists = require "sim.base.lists"

local written_files = {}

-- Patterns for files that usually hold no data, such as logs, pid files and scratch files.
local INCIDENTAL = { "%.log$", "%.pid$", "%.sock$", "^/tmp/", "^/dev/", "^/proc/", "^/run/",
  "^/var/log/", "%.cache%f[/\0]" }

-- The cache locations of all languages. They are loaded on first use, so that a run of a Lua script
-- does not load the language modules.
---@type sim.Cache[]?
local caches

---@param path string
---@param cache sim.Cache
---@return boolean
local function is_in(path, cache)
  if not cache.variable then
    return path:find((assert(cache.pattern))) ~= nil
  end
  local folder = (os.getenv(cache.variable) or ""):gsub("^%.[./]*/", ""):gsub("/+$", "")
  local _, slash = (path .. "/"):find((folder:find("^/") and "" or "/") .. folder .. "/", 1, true)
  return folder ~= "" and slash ~= nil and path:find("^" .. (cache.pattern or ""), slash) ~= nil
end

--- Whether a file belongs to the cache of a program's runtime, such as Deno's.
---@param path string
---@return boolean
function written_files.is_cache(path)
  caches = caches or require("sim.program.languages").collect("caches")
  local rooted = path:find("^/") and path or "/" .. path
  return rooted:find("/.cache/", 1, true) ~= nil
    or lists.find(caches, function(cache) return is_in(rooted, cache) end) ~= nil
end

--- Returns the files that a node wrote, looked for or read back, leaving out runtime caches.
---@param world table
---@param id string
---@param kind "wrote"|"sought"|"read back"
---@return string[]
function written_files.noted(world, id, kind)
  return lists.map(world:notes(id, kind), function(note)
    return not written_files.is_cache(note.text) and note.text or nil
  end)
end

--- Returns whether a file's path suggests that it holds data, rather than a log, a cache or a
--- scratch file. If not, the program's use of the file may still show that it is data, unless it is
--- a cache.
---@param path string
---@return boolean
function written_files.is_data(path)
  return not written_files.is_cache(path)
    and not lists.find(INCIDENTAL, function(pattern) return path:find(pattern) end)
end

return written_files
