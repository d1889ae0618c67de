--- Writes the folder of a run. `latest` points to it only when it is complete, and a folder that
-- cannot be completed is removed. Several programs may write into one store at the same time.

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local folder = {}

-- Runs a shell command, replacing each %s with a quoted path. Returns true, or nil and the end of
-- the error message, such as "Permission denied".
local function run(command, ...)
  local paths = { ... }
  for i, path in ipairs(paths) do
    paths[i] = escape.path(path)
  end
  local ok, text = system.run(command:format(table.unpack(paths)))
  return ok and true, text and text:match("[^:%s][^:]*$")
end

local function refuse(path, why)
  failure.raise(("cannot write results to %s: %s"):format(path, why or "the command was stopped"))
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
      local ok, why = run("mkdir -p %s && mkdir %s", path:match("^(.*)/"), path)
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
      local ok, why = run("mkdir %s", path .. "/" .. inner)
      made[inner] = ok or refuse(path, why)
    end
    failure.need(system.write(path .. "/" .. name, texts[name]))
  end
end

-- Creates the links `latest`, `current` and `GROUP/latest`, as Maelstrom does. Each link is created
-- inside the new folder and then renamed, which replaces the old link atomically.
local function point_to(root, place)
  local path, group, name = root .. "/" .. place, place:match("^(.*)/(.*)$")
  local drafts = { path .. "/.latest", path .. "/.current", path .. "/.of-group" }
  local ok, why = run("ln -s %s %s && ln -s %s %s && ln -s %s %s", place, drafts[1], place,
    drafts[2], name, drafts[3])
  if ok then
    ok, why = os.rename(drafts[1], root .. "/latest")
    os.rename(drafts[2], root .. "/current") -- these two fail if the user has such a folder
    os.rename(drafts[3], root .. "/" .. group .. "/latest")
  end
  for _, draft in ipairs(drafts) do
    os.remove(draft)
  end
  failure.need(ok, why and ("the results are in %s, but %s/latest cannot point to them: %s"):format(
    path, root, why:match("[^:%s][^:]*$")))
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
    run("rm -rf %s", path)
    failure.raise(why)
  end
  ok, why = run("ln -s %s %s", place:match("[^/]*$"), path .. "/.latest")
  if not (ok and os.rename(path .. "/.latest", root .. "/" .. group .. "/latest")) then
    refuse(root .. "/" .. group .. "/latest", why or "it is not a link")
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
    run("rm -rf %s", path)
    failure.raise(message)
  end
  point_to(root, place)
end

return folder
