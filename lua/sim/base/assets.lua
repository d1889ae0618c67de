--- Reads Hearsay's own files by their paths in the repository, such as "challenges/echo_1.lua". The
--- single-file executable embeds them; BUNDLED in the Makefile lists them.

local bundle = require "hearsay.bundle"
local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local system = require "sim.base.system"

local assets = {}

--- Returns the content of a file, or nil and a message.
---@param name string
---@return string?, string?
function assets.read(name)
  local path = bundle.root .. "/" .. name
  local content = bundle.read(path)
  if content then
    return content
  end
  return system.read(path)
end

--- Lists the files in a folder and below it.
---@param folder string
---@return string[] # the sorted paths, each of which begins with `folder`
function assets.list(folder)
  local prefix, names = bundle.root .. "/" .. folder .. "/", {}
  local paths = bundle.is_embedded and bundle.paths()
    or lists.matches(system.run("find " .. kinds.quote(prefix) .. " -type f") or "", "[^\n]+")
  for _, path in ipairs(paths) do
    if path:sub(1, #prefix) == prefix then
      names[#names + 1] = folder .. "/" .. path:sub(#prefix + 1):gsub("^/", "")
    end
  end
  table.sort(names)
  return names
end

--- Returns Hearsay's folder in the user's cache, or nil if the environment names no cache or home.
---@return string?
function assets.user_cache()
  local cache, home = os.getenv("XDG_CACHE_HOME") or "", os.getenv("HOME") or ""
  if cache:find("^/") then
    return cache .. "/hearsay"
  end
  return home:find("^/") and home .. "/.cache/hearsay" or nil
end

--- Returns the folders into which files may be unpacked, in order of preference.
---@return string[]
local function caches()
  local found = { assets.user_cache() }
  found[#found + 1] = assert(system.run("pwd")) .. "/store/programs/hearsay"
  return found
end

--- Writes a file unless it already has this content. Other processes may do so at the same time, so
--- this writes a temporary file and then renames it.
---@param path string
---@param content string
---@return boolean # whether the file now has this content
local function unpack_file(path, content)
  if system.read(path) == content then
    return true
  end
  local folder = kinds.quote(path:match("^(.*)/"))
  local draft = system.run(("mkdir -p %s && mktemp %s/.draft.XXXXXX"):format(folder, folder))
  if not draft then
    return false
  end
  local is_there = system.write(draft, content) and os.rename(draft, path)
  os.remove(draft)
  return is_there == true
end

--- Returns a real path at which another program can read one of our files. The single-file
--- executable first unpacks the file's whole folder, usually into ~/.cache/hearsay, and raises a
--- failure if it cannot.
---@param name string
---@return string? # nil if there is no such file
function assets.path(name)
  if not bundle.is_embedded then
    return system.exists(bundle.root .. "/" .. name) and bundle.root .. "/" .. name or nil
  elseif not assets.read(name) then
    return nil
  end
  local tried = caches()
  for _, cache in ipairs(tried) do
    local top, is_whole = cache .. "/" .. assets.read("version") .. "/", true
    for _, each in ipairs(assets.list(name:match("^(.*)/"))) do
      is_whole = is_whole and unpack_file(top .. each, assert(assets.read(each)))
    end
    if is_whole then
      return top .. name
    end
  end
  failure.raise(("cannot unpack %s into %s; set XDG_CACHE_HOME to a folder that you can write")
    :format(name, table.concat(tried, " or ")))
end

return assets
