--- Finds the projects in a repository that a tool such as CMake or Maven builds, and the programs
--- that they have built. sim.program.languages defines the tools.

local binaries = require "sim.program.binaries"
local kinds = require "sim.base.kinds"
local languages = require "sim.program.languages"
local launch = require "sim.program.launch"
local lists = require "sim.base.lists"
local maelstrom_copies = require "sim.program.find.maelstrom_copies"
local tree = require "sim.program.tree"

local TOOLS = languages.collect("tools")

-- Folders with other people's code, or with the intermediate files of a tool.
local FOREIGN = { "_build", "deps", "_deps", "_opam", "dist%-newstyle", "zig%-cache", "obj",
  "third.?party", "external", "subprojects", "vcpkg[^/]*" }

-- Patterns for the lower-case names of executable files that are not nodes.
local NO_NODES = { "%.so$", "%.so%.%d", "%.dylib$", "%.dll$", "%.o$", "%.a$", "%.bat$", "%.jar$",
  "%f[%a]tests?%f[%A]", "%f[%a]spec$", "^gradlew$", "^mvnw$", "^configure$", "^createdump$",
  "^hearsay$" }

---@class sim.Project
---@field folder string
---@field tool sim.Tool
---@field command string the shell command that builds the project, run in its folder
---@field programs string[] the paths of the programs that the project has built

local projects = {}

---@param text string
---@param patterns string[]
---@param form string a format string into which each pattern is inserted
---@return boolean
local function has_any(text, patterns, form)
  return lists.filter(patterns, function(pattern) return text:find(form:format(pattern)) end)[1]
    ~= nil
end

--- Lists the user's own files below a folder.
---@param root string
---@param tests string? extra tests for `find`, such as "-perm -100"
---@param follows_links boolean? see tree.files
---@return string[]
function projects.files(root, tests, follows_links)
  local files = lists.filter(tree.files(root .. "/", nil, tests, follows_links), function(file)
    return not has_any(file:sub(#root + 1), FOREIGN, "/%s/")
  end)
  return maelstrom_copies.without(root, files)
end

--- Classifies an executable file as a binary or a script. Returns nil if it cannot be a node.
---@param path string
---@return "binary"|"script"|nil
function projects.kind_of(path)
  local line = launch.first_line(path)
  if has_any(tree.name(path):lower(), NO_NODES, "%s") then
    return nil
  end
  return binaries.platform(path).system and "binary" or line:find("^#!") and "script" or nil
end

--- Returns whether a script is the output of a build: a Gradle start script, or a packaged escript.
---@param path string
---@return boolean
function projects.is_generated(path)
  return path:find("/build/install/[^/]+/bin/[^/]+$") ~= nil
    or launch.first_line(path):find("escript") ~= nil and not tree.extension(path)
end

---@param folder string
---@param tool sim.Tool
---@param files string[]
---@param executables string[]
---@return string[]
local function programs_of(folder, tool, files, executables)
  local found = lists.filter(executables, function(path)
    local kind = tree.is_below(path, folder) and projects.kind_of(path)
    return kind == "binary" or kind == "script" and projects.is_generated(path)
  end)
  lists.append(found, lists.filter(tool.places and tree.glob(folder, tool.places) or {},
    function(path) return projects.kind_of(path) and tree.has_command(path) end))
  return lists.append(found, tool.built and tool.built(folder, files) or {})
end

-- Returns whether to build a folder with the given tool. This is always true for a specific tool
-- such as CMake. A general tool such as make must have sources to compile, and no specific tool may
-- have a project in, above or below that folder.
---@param project {folder: string, tool: sim.Tool}
---@param all {folder: string, tool: sim.Tool}[]
---@param files string[]
---@return boolean
local function is_in_charge(project, all, files)
  local is_general = project.tool.is_general
  for _, other in ipairs(all) do
    if is_general and not other.tool.is_general and (tree.is_below(other.folder, project.folder)
      or tree.is_below(project.folder, other.folder)) then
      return false
    end
  end
  return not is_general or lists.filter(files, function(file)
    return tree.is_below(file, project.folder)
      and lists.contains(project.tool.sources, tree.extension(file))
  end)[1] ~= nil
end

--- Lists the projects below a folder, leaving out subprojects such as the modules of a Maven build.
---@param root string a folder, without a trailing slash
---@param files string[] the user's files below the root
---@return sim.Project[]
function projects.find(root, files)
  local all, found = {}, {}
  for rank, tool in ipairs(TOOLS) do
    for _, file in ipairs(files) do
      if tree.name(file):find(tool.file) then
        table.insert(all, { folder = tree.parent(file), tool = tool, rank = rank })
      end
    end
  end
  table.sort(all, function(a, b)
    return a.folder < b.folder or a.folder == b.folder and a.rank < b.rank
  end)
  local executables = all[1] and projects.files(root, "-perm -100") or {}
  for _, project in ipairs(all) do
    local folder, tool = project.folder, project.tool
    local is_part = lists.filter(found, function(outer)
      return outer.folder == folder or tree.is_below(folder, outer.folder)
        and outer.tool.sources[1] == tool.sources[1] and not tool.is_general
    end)[1]
    local command = not is_part and is_in_charge(project, all, files) and tool.command
    if type(command) == "function" then
      command = command(folder)
    end
    if command then
      table.insert(found, { folder = folder, tool = tool, command = command,
        programs = programs_of(folder, tool, files, executables) })
    end
  end
  return found
end

--- Whether a project in a folder has built a program.
---@param folder string
---@return boolean
function projects.has_built(folder)
  local root = folder:gsub("/+$", "")
  return lists.filter(projects.find(root, projects.files(root)), function(project)
    return project.programs[1]
  end)[1] ~= nil
end

--- Returns a source file that is newer than all of a project's programs, if there is one.
---@param project sim.Project a project that has built at least one program
---@return string?
function projects.newer_source(project)
  local tests = lists.map(project.programs, function(path)
    return "-newer " .. tree.words(project.folder, { path })
  end)
  return lists.find(projects.files(project.folder, table.concat(tests, " "), true), function(file)
    return lists.contains(project.tool.sources, tree.extension(file)) and not file:find("%.d%.ts$")
  end)
end

--- Returns the shell command that builds a project from the current folder.
---@param project sim.Project
---@return string
function projects.command(project)
  local place = project.folder == "." and "" or "cd " .. kinds.quote(project.folder) .. " && "
  return place .. project.command
end

return projects
