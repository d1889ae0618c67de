--- Looks at the files in a node's folder, without loading any code of the store.

local host = package.loaded["hearsay.host"] -- nil in `hearsay data`, which has no node

local folder = { STORE = "hearsay.store" }

--- Returns the sorted names of all logs and other files but the store's. It leaves out the helper
--- files of a log, which have a "+" in their names.
---@return string[]
function folder.other_files()
  local names = {}
  for name in host.list_files():gmatch("[^\0]+") do
    if name ~= folder.STORE and name:find("^[^.+][^+]*$") then
      table.insert(names, name)
    end
  end
  table.sort(names)
  return names
end

--- Whether the folder has a log with data that nobody has opened, apart from the store.
---@return boolean
function folder.has_unopened_log()
  for _, name in ipairs(folder.other_files()) do
    if host.first_key(name) then
      return true
    end
  end
  return false
end

--- Raises if the node has a file whose data it would ignore, since `durable` is off.
---@param name string
function folder.refuse_stored(name)
  if host.has_file(name) then
    error(("this node has stored data in %s, but `durable` is off, so it would ignore that data. "
      .. "Turn it on, or move the file away"):format(name), 0)
  end
end

return folder
