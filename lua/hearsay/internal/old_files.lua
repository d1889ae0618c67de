--- Finds the logs in a node's folder that may each hold an object of release 0.18.0.

local host = require "hearsay.host"

local old_files = {}

--- Returns the sorted names of the unopened logs that begin with one of that release's keys. A log
--- of the script may do so too.
---@return string[]
function old_files.find()
  local names = {}
  for name in (host.find_logs("data") .. host.find_logs("cells")):gmatch("[^\0]+") do
    if not name:find("%.log.") then -- not a copy, such as set.log.bak
      table.insert(names, name)
    end
  end
  table.sort(names)
  return names
end

return old_files
