--- Tells a program's data from the other files that it writes.

local lists = require "sim.base.lists"

local written_files = {}

-- Logs, process ids, scratch files, and the caches of runtimes.
local INCIDENTAL = { "%.log$", "%.pid$", "%.sock$", "^/tmp/", "^/dev/", "^/proc/", "^/run/",
  "^/var/log/", "__pycache__", "%.cache%f[/\0]" }

-- Where runtimes keep compiled code: by default, and below the folders that variables name.
local CACHES = { "/__pycache__/", "/%.cache/deno/", "/%.bun/install/cache/",
  "/node%-compile%-cache/" }
local CACHE_VARIABLES = { { "DENO_DIR", "/" }, { "XDG_CACHE_HOME", "/deno/" },
  { "NODE_COMPILE_CACHE", "/" }, { "PYTHONPYCACHEPREFIX", "/" },
  { "BUN_RUNTIME_TRANSPILER_CACHE_PATH", "/" } }

--- Whether a file belongs to the cache of a program's runtime, such as Deno's.
---@param path string
---@return boolean
function written_files.is_cache(path)
  for _, variable in ipairs(CACHE_VARIABLES) do
    local folder = (os.getenv(variable[1]) or ""):gsub("^%./", ""):gsub("/+$", "")
    local part = (folder:find("^/") and "" or "/") .. folder .. variable[2]
    if folder ~= "" and (path .. "/"):find(part, 1, true) then
      return true
    end
  end
  return lists.find(CACHES, function(pattern) return path:find(pattern) end) ~= nil
end

---@param path string
---@return boolean
function written_files.is_data(path)
  return not written_files.is_cache(path)
    and not lists.find(INCIDENTAL, function(pattern) return path:find(pattern) end)
end

return written_files
