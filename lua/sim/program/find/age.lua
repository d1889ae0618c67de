--- Finds out whether a built program is older than its source.
---
--- It compares only the dates of files. Go and Cargo record which files a binary is made of. In
--- other projects, a change to another program can also make a binary look old.

local kinds = require "sim.base.kinds"
local languages = require "sim.program.languages"
local lists = require "sim.base.lists"
local projects = require "sim.program.find.projects"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local TOOLS, WATCHED = languages.collect("tools"), languages.collect("watched")

local age = {}

---@param file string
---@return boolean
local function is_compiled(file)
  local extension = tree.extension(file)
  return lists.contains(WATCHED, extension) or languages.built_by_hand(extension) ~= nil
end

---@param path string
---@param folder string a folder above the program
---@param extensions string[]
---@return string?
local function newer_below(path, folder, extensions)
  return lists.find(projects.files(folder, "-newer " .. tree.words(folder, { path }), true),
    function(file)
      return lists.contains(extensions, tree.extension(file)) and not file:find("_test%.go$")
    end)
end

-- Returns a source file in a binary's folder that is newer than the binary. If a source has the
-- binary's name, as echo.c does for echo, only that source and the headers are checked.
---@param path string
---@return string?
local function newer_beside(path)
  local sources = lists.filter(tree.files(tree.parent(path), 1), is_compiled)
  local named = lists.filter(sources, function(file) return tree.stem(file) == tree.stem(path) end)
  local headers = lists.filter(sources, function(file) return tree.extension(file) == "h" end)
  return tree.first_newer(named[1] and lists.append(named, headers) or sources, path)
end

-- Returns a C file that is newer than a binary and that the binary's symbols mention. Symbols name
-- only .c files, without their folders, so we check util.h if they mention util.c.
---@param path string
---@param top string the highest folder that may hold the binary's source
---@return string?
local function newer_by_symbols(path, top)
  local bytes, beside = system.read(path) or "", tree.parent(path)
  local newer = projects.files(top, "-name '*.[ch]' -newer " .. tree.words(top, { path }), true)
  return lists.find(newer, function(file)
    local name = tree.name(tree.stem(file)) .. ".c"
    return bytes:find("\0" .. name .. "\0", 1, true) and not system.exists(beside .. "/" .. name)
  end)
end

-- Returns the sources that the compiler recorded for a binary. Returns nil if there is no record,
-- or if the sources belong to another copy of the project.
---@param path string
---@return string[]?
local function recorded_sources(path)
  for _, language in ipairs(languages.compiled) do
    local files = language.built_from and language.built_from(path)
    if files then
      local manifest = tree.find_above(tree.parent(path), assert(language.manifest))
      local is_ours = not manifest or lists.find(files, function(file)
        return tree.is_inside(file, tree.parent(manifest))
      end)
      return is_ours and files or nil
    end
  end
  return nil
end

---@param path string
---@param folder string a folder above the program
---@return sim.Project? # the project in that folder that built the program
local function project_of(path, folder)
  local has_tool = lists.find(tree.files(folder, 1), function(file)
    return lists.find(TOOLS, function(tool) return tree.name(file):find(tool.file) end)
  end)
  return has_tool and lists.find(projects.find(folder, projects.files(folder)), function(project)
    return lists.contains(project.programs, path)
  end)
end

---@param path string
---@param is_binary boolean
---@return string? source # a source file that has changed since the program was built
---@return sim.Project? project # the project that builds the program
local function newer_source(path, is_binary)
  local recorded = is_binary and recorded_sources(path)
  if recorded then
    return tree.first_newer(recorded, path)
  end
  local folder = path
  while folder:find("[^/]/+[^/]") and not system.exists(folder .. "/.git") do
    folder = tree.parent(folder)
    local project = project_of(path, folder)
    if project then
      return projects.newer_source(project), project
    end
    for _, language in ipairs(languages.compiled) do
      if is_binary and language.manifest and system.is_file(folder .. "/" .. language.manifest) then
        return newer_below(path, folder, assert(language.watched))
      end
    end
  end
  if not is_binary then
    return nil
  end
  local is_top = system.exists(folder .. "/.git")
    or not path:find("^/") and tree.files(tree.parent(path), 1, "-name '*.c'")[1]
  return newer_beside(path) or is_top and newer_by_symbols(path, folder) or nil
end

--- Returns a warning if a built program is older than its source, and otherwise nil.
---@param path string the path of a file, containing a slash
---@return string?
function age.caveat(path)
  local is_binary = projects.kind_of(path) == "binary" or tree.extension(path) == "jar"
  if not (is_binary or path:find("%.[cm]?js$") or projects.is_generated(path)) then
    return nil
  end
  local source, project = newer_source(path:find("^%.?%.?/") and path or "./" .. path, is_binary)
  local advice = project and "; to rebuild it, pass its project's folder and --build" or ""
  return source and ("%s is older than %s, so the result may be about an old build%s"):format(
    kinds.quote(path), kinds.quote(source), advice)
end

return age
