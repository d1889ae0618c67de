--- Tells a program's data from the other files that it writes.

local lists = require "sim.base.lists"

local written_files = {}

-- Logs, process ids, scratch files, and the caches of runtimes.
local INCIDENTAL = { "%.log$", "%.pid$", "%.sock$", "^/tmp/", "^/dev/", "^/proc/", "^/run/",
  "^/var/log/", "__pycache__", "%.cache%f[/\0]" }

---@param path string
---@return boolean
function written_files.is_data(path)
  return not lists.find(INCIDENTAL, function(pattern) return path:find(pattern) end)
end

return written_files
