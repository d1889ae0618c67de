--- Writes the folder of a run. `latest` points to it only when it is complete, and a folder that
-- cannot be completed is removed. Several programs may write into one store at the same time.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local folders = require "hearsay.folders"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local folder = {}

local function remove(path)
  system.run("rm -rf " .. escape.path(path))
end

local function refuse(path, why)
  failure.raise(("cannot write results to %s: %s"):format(path, why))
end

--- Makes a new folder `ROOT/GROUP/NAME`, with a suffix if that name is taken. Raises a failure if
-- it cannot.
---@param root string
---@param group string any text, such as the name of a workload
---@param name string
---@return string # the new folder's path, relative to the root
function folder.create(root, group, name)
  local is_link = group == "latest" or group == "current"
  local base = (is_link and group .. ".lua" or escape.file_name(group)) .. "/" .. name
  local place, suffix = base, 1
  while true do
    local path = root .. "/" .. place
    if not system.exists(path) then
      local ok, why = folders.make_all(path:match("^(.*)/"))
      if ok then
        ok, why = folders.make(path)
      end
      if ok then
        return place
      elseif not system.exists(path) then -- otherwise another process took the name first
        refuse(path, why)
      end
    end
    suffix = suffix + 1
    place = base .. "-" .. suffix
  end
end

local function write_all(path, texts)
  local made = {}
  for _, name in ipairs(sorted.keys(texts)) do
    local inner = name:match("^(.-)/")
    if inner and not made[inner] then
      local ok, why = folders.make(path .. "/" .. inner)
      made[inner] = ok or refuse(path, why)
    end
    failure.need(system.write(path .. "/" .. name, texts[name]))
  end
end

-- Points the link at `path` to `target`. The link is created in the new folder `inside` and then
-- renamed, which replaces the old link atomically. Returns true, or nil and the system's message.
local function replace_link(path, target, inside)
  local draft = inside .. "/.link"
  local ok, why = folders.make_link(target, draft)
  if ok then
    ok, why = os.rename(draft, path)
    os.remove(draft)
  end
  return ok, why and why:match("[^:%s][^:]*$")
end

-- Creates the links `latest`, `current` and `GROUP/latest`, as Maelstrom does.
local function point_to(root, place)
  local path, group, name = root .. "/" .. place, place:match("^(.*)/(.*)$")
  local ok, why = replace_link(root .. "/latest", place, path)
  replace_link(root .. "/current", place, path) -- these two fail if the user has such a folder
  replace_link(root .. "/" .. group .. "/latest", name, path)
  failure.need(ok, why and ("the results are in %s, but %s/latest cannot point to them: %s"):format(
    path, root, why))
end

--- Writes a file that is not a run into a new folder `ROOT/GROUP/TIME`, and points only
--- `GROUP/latest` to it. Raises a failure if it cannot.
---@param root string
---@param group string
---@param name string
---@param text string
function folder.keep(root, group, name, text)
  local place = folder.create(root, group, os.date("%Y%m%dT%H%M%S") --[[@as string]])
  local path = root .. "/" .. place
  local ok, why = system.write(path .. "/" .. name, text)
  if not ok then
    remove(path)
    failure.raise(why)
  end
  local link = root .. "/" .. group .. "/latest"
  ok, why = replace_link(link, place:match("[^/]*$"), path)
  if not ok then
    local is_taken = system.exists(link) and not folders.read_link(link)
    refuse(link, is_taken and "it is not a link" or why)
  end
end

--- Fills a folder that folder.create made, and points `latest`, `current` and `GROUP/latest` to it.
-- If it cannot write a file, it removes the folder and raises a failure.
---@param root string
---@param place string
---@param texts table<string, string|fun(): string?> the content of each file by name, in a form
---   that system.write accepts; a name may contain one slash
function folder.fill(root, place, texts)
  local path = root .. "/" .. place
  local _, message = failure.catch(write_all, path, texts)
  if message then
    remove(path)
    failure.raise(message)
  end
  point_to(root, place)
end

return folder
