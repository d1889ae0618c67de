-- Finds the programs of a repository, and picks those for a workload or a challenge.

local binaries = require "sim.program.binaries"
local jars = require "sim.program.find.jars"
local kinds = require "sim.base.kinds"
local languages = require "sim.program.languages"
local launch = require "sim.program.launch"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local modules = require "sim.program.find.modules"
local names = require "sim.program.find.names"
local origins = require "sim.program.find.origins"
local ours = require "cli.program"
local projects = require "sim.program.find.projects"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local ENTRIES = { "main", "__main__", "index", "app", "server", "solution" } -- names of scripts
local NO_ENTRIES = languages.collect("no_entries")

-- A candidate's rank says how confident we are that it is the program that the user wants to test.
-- If several names match equally well, the highest rank wins.
local WRAPPER = 1 -- a shell script
local FOREIGN = 2 -- a binary for another system
local UNMARKED = 3 -- a script without a #! line, which may be a library
local GUESSED = 4 -- source that we would have to guess how to build
local BUILT = 5
local SOURCE = 6 -- source that we know how to build, or a script with a #! line

-- A shell script beside a solution usually builds it or starts Maelstrom, and is not a node. These
-- patterns recognise such scripts by name and by content.
local CHORES = { "build", "setup", "install", "clean", "serve", "download", "format", "lint" }
local STARTS_TESTS = { "maelstrom[\"'}]* +test", "%-%-bin%f[%W]", "%-%-node%-count",
  "maelstrom%.jar", "hearsay +[tce]" }

---@class sim.Candidate a program in a repository that may be the node to test
---@field path string
---@field readings sim.Reading[] the workloads and challenges that the name may refer to
---@field workload string? the workload that we take the name to mean; initially the likeliest one
---@field challenge string? the challenge that we take the name to mean, such as "3b"
---@field rank integer our confidence that the candidate is a node; see the ranks above
---@field language sim.Language? set if the candidate is source code that we build
---@field binaries string[] the binaries that were built from this source, and that it replaces
---@field has_project boolean? true if a project's build tool made the program

local search = {}

local stem = tree.stem

local function has_any(text, patterns)
  return lists.filter(patterns, function(pattern) return text:find(pattern) end)[1] ~= nil
end

local function candidate(path, name, rank, other_name)
  local readings = names.readings(name)
  readings = not readings[1] and other_name and names.readings(other_name) or readings
  local first = readings[1] or {}
  return { path = path, readings = readings, workload = first.workload,
    challenge = first.challenge, rank = rank, binaries = {} }
end

local function is_entry(path)
  local extension = tree.extension(path)
  for _, language in ipairs(languages.all) do
    if language.is_entry and language.interpreters[extension] then
      return language.is_entry(path)
    end
  end
  return true
end

-- Returns how confident we are that a script is a node, as one of the ranks above. Returns nil if
-- it looks like a library, a test or a helper.
local function rank_of_script(path, is_executable)
  local extension, name = tree.extension(path), stem(tree.name(path))
  local is_known = languages.interpreter(extension) and not lists.contains(NO_ENTRIES, extension)
  if extension and not is_known and not is_executable
    or name:lower():find("%f[%a]tests?%f[%A]") or name:find("%f[%a]spec$") then
    return nil
  end
  local line = launch.first_line(path)
  -- Hearsay's Lua scripts have a shell #! line too, so that Maelstrom can start them.
  local is_shell = line:find("^#!.*%f[%a][bdz]?a?sh%f[%A]")
  if is_shell and not is_known then
    local is_chore = not is_executable or not projects.kind_of(path) or has_any(name, CHORES)
    local text = not is_chore and system.read(path) or ""
    return text:find("\n%s*[^#%s]") and not has_any(text, STARTS_TESTS) and WRAPPER or nil
  end
  local rank = line:find("^#!") and not is_shell and SOURCE
    or is_known and (names.read(name) or lists.contains(ENTRIES, name)) and UNMARKED
  return rank and is_entry(path) and rank or nil
end

-- Returns a built program's path without its extension, version numbers and hashes.
local function built_name(path)
  return (stem(path):gsub("/%x%x%x%x%x%x%x%x%x+/", "/"):gsub("([%a_-])%d+%.%d[%d.]*", "%1"))
end

-- Adds built programs to `found`. Of several builds of one program, such as debug and release
-- builds, only the newest is kept.
local function add_built(found, root, folder, paths, has_project)
  local newest = {}
  for _, path in ipairs(paths) do
    local new = candidate(path, built_name(path:sub(#root + 1)), BUILT)
    new.has_project, new.rank = has_project, binaries.why_foreign(path) and FOREIGN or BUILT
    local key = ("%s/%s %s %s %d"):format(folder, tree.name(path), new.workload, new.challenge,
      new.rank)
    if not newest[key] then
      newest[key] = new
      table.insert(found, new)
    elseif tree.is_newer(path, newest[key].path) then
      newest[key].path = path
    end
  end
end

-- Adds to `found` the programs that build tools have made. Returns the set of files that the rest
-- of the search must skip: those programs, and the sources and jars of their projects.
local function add_projects(found, root, files)
  local is_taken = {}
  for _, project in ipairs(projects.find(root, files)) do
    add_built(found, root, project.folder, lists.filter(project.programs, function(path)
      return tree.extension(path) == "jar" or not languages.interpreter(tree.extension(path))
        or rank_of_script(path)
    end), true)
    for _, path in ipairs(project.programs) do
      is_taken[path] = true
    end
    for _, file in ipairs(project.programs[1] and files or {}) do
      is_taken[file] = is_taken[file] or tree.is_below(file, project.folder)
        and (lists.contains(project.tool.sources, tree.extension(file)) or file:find("%.jar$"))
    end
  end
  return is_taken
end

--- Whether a file is our own host, which is no node without a script.
---@param path string
---@return boolean
function search.is_our_host(path)
  return machine.stamp(path) == machine.stamp(ours.words("node")[1])
end

--- Lists the programs below a folder.
---@param folder string
---@return sim.Candidate[] # the programs, sorted by path
function search.programs(folder)
  local root, found, is_compiled, is_executable = folder:gsub("/+$", ""), {}, {}, {}
  local files = projects.files(root)
  for _, language in ipairs(languages.compiled) do
    local paths, other_names = language.programs(files)
    for _, path in ipairs(paths) do
      table.insert(found, candidate(path, stem(path:sub(#root + 1)),
        language.is_guessed and GUESSED or SOURCE, other_names and other_names[path]))
      found[#found].language, is_compiled[path] = language, true
    end
  end
  for _, file in ipairs(projects.files(root, "-perm -100")) do
    is_executable[file] = true
  end
  local is_taken = add_projects(found, root, files)
  for _, file in ipairs(lists.filter(files, function(file) return not is_taken[file] end)) do
    if jars.may_run(file) or is_executable[file] and projects.kind_of(file) == "binary" then
      add_built(found, root, tree.parent(file), { file })
    elseif not is_compiled[tree.parent(file)] then
      local rank = rank_of_script(file, is_executable[file])
      found[#found + 1] = rank and candidate(file, stem(file:sub(#root + 1)), rank)
    end
  end
  local paths = lists.map(found, function(program) return program.path end)
  found = lists.filter(found, function(program)
    return not search.is_our_host(program.path)
      and not (program.rank == UNMARKED and modules.is_module(program.path, paths, files))
  end)
  table.sort(found, function(a, b) return a.path < b.path end)
  return origins.prefer_sources(found)
end

--- Returns a candidate for a command installed in a project's environment, such as .venv/bin.
--- search.programs does not look there.
---@param path string
---@return sim.Candidate
function search.installed(path)
  return candidate(path, tree.name(path), SOURCE)
end

--- Whether a candidate is likely a node, and not a helper script of its author.
---@param found sim.Candidate
---@return boolean
function search.is_likely(found)
  local is_script = languages.interpreter(tree.extension(found.path)) ~= nil
  return found.rank == BUILT or found.rank > WRAPPER and (found.workload ~= nil or not is_script)
    or lists.contains(ENTRIES, stem(tree.name(found.path)))
end

--- Whether a candidate is source that we would have to guess how to build.
---@param found sim.Candidate
---@return boolean
function search.is_guess(found)
  return found.rank == GUESSED
end

--- Returns the candidates that we are most confident are nodes: those with the highest rank.
--- Probable helper scripts are considered only if there is nothing else.
---@param candidates sim.Candidate[]
---@return sim.Candidate[]
function search.surest(candidates)
  local likely, highest = lists.filter(candidates, search.is_likely), 0
  likely = likely[1] and likely or candidates
  for _, found in ipairs(likely) do
    highest = math.max(highest, found.rank)
  end
  return lists.filter(likely, function(found) return found.rank == highest end)
end

--- Returns the candidates whose names best match a workload and a challenge. The list is empty if
--- no name matches.
---@param candidates sim.Candidate[]
---@param workload string?
---@param challenge string? such as "3b". A program named after 3a then does not match, and one that
---   is just called broadcast matches if no program is named after 3b
---@return sim.Candidate[]
function search.best(candidates, workload, challenge)
  local function narrow(list, test)
    local kept = lists.filter(list, test)
    return kept[1] and kept or list
  end
  local fitting = lists.filter(candidates, function(found)
    return workload and found.workload == workload
      and (not challenge or not found.challenge or found.challenge == challenge)
  end)
  fitting = narrow(fitting, function(found) return found.rank > WRAPPER end)
  return search.surest(narrow(fitting, function(found) return challenge and found.challenge end))
end

--- Returns the error message for a folder without candidates, with advice on what to do.
---@param folder string
---@return string
function search.advice(folder)
  if system.is_file(folder .. "/jepsen.log") then
    return ("%s is a stored run%s, not a program. The commands report and check read it; this "
      .. "command needs your program and its options"):format(kinds.quote(folder),
      system.is_file(folder .. "/run.json") and "" or " of Maelstrom")
  end
  for _, file in ipairs(projects.files((folder:gsub("/+$", "")))) do
    local language = languages.built_by_hand(tree.extension(file))
    if language then
      return ("%s has source code in %s, but no program and no known project file. Build it, "
        .. "for example with %s, and run this command again"):format(kinds.quote(folder),
        language.name, launch.by_hand(file, language))
    end
  end
  return ("%s is a folder without a program; expected a Lua script, a program, or source code in "
    .. "Go, Rust or C"):format(kinds.quote(folder))
end

return search
