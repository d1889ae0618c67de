--- Reads the `maelstrom test` commands in a repository's files, to learn which challenge each
--- program is for. It expands each file's simple variables, and never runs anything.

local challenges = require "sim.options.challenges"
local environments = require "sim.program.environments"
local languages = require "sim.program.languages"
local launch = require "sim.program.launch"
local lists = require "sim.base.lists"
local projects = require "sim.program.find.projects"
local search = require "sim.program.find.search"
local system = require "sim.base.system"
local tree = require "sim.program.tree"
local variables = require "sim.challenge.variables"

---@alias sim.TestLine table<string, string> the options of a `maelstrom test` command, by long name

---@class sim.Stated what a repository's `maelstrom test` commands say about one program
---@field challenges string[]
---@field topologies table<string, string> the commands' --topology, by challenge, unless it is grid
---@field is_alone table<string, boolean> by challenge, whether all its commands run one node
---@field file string the file with the first command about the program
---@field is_guess boolean true if no command names the program, and it was the only plausible one

local test_lines = {}

-- Patterns for the lower-case names of the files that are searched for commands. A file without an
-- extension is searched too if it begins with #!.
local FILES = { "^readme", "makefile$", "^justfile$", "^taskfile", "^package%.json$", "%.md$",
  "%.txt$", "%.org$", "%.mk$", "%.%a*sh$", "%.ps1$", "%.bat$", "^run[^.]*$", "^test[^.]*$" }
local SMALL = "-size -256k" -- for find(1)

-- These options distinguish the parts of a challenge, such as 3a to 3e. `default` stands in for an
-- option that a command omits. It is Maelstrom's default for the numbers, and "" for the lists.
local DISTINGUISHING = {
  { name = "node-count", default = "5", weight = 2 },
  { name = "nemesis", default = "", weight = 1 },
  { name = "latency", default = "0", weight = 1 },
  { name = "consistency-models", default = "", weight = 1 },
}

---@param text string the options of a command, such as "-w echo --node-count 1"
---@return sim.TestLine
local function options_of(text)
  local words, options = lists.matches(text:gsub("[\"'`]", ""), "%S+"), {}
  for i, word in ipairs(words) do
    local name, value = word:match("^%-%-([%l-]+)=(.*)")
    name = name or word == "-w" and "workload" or word:match("^%-%-([%l-]+)$")
    if name and not options[name] then
      options[name] = (value or words[i + 1] or ""):gsub("[,;]$", "")
    end
  end
  return options
end

---@param line string
---@return string? # the rest of the line after `maelstrom test`
local function after_command(line)
  local _, stop = line:lower():find("maelstrom[%w_.]*[\"'})]*%s+test%s")
  return stop and line:sub(stop)
end

---@param line sim.TestLine
---@param asked sim.TestLine the options of a challenge
---@return integer
local function distance(line, asked)
  local sum = 0
  for _, option in ipairs(DISTINGUISHING) do
    local given, wanted = line[option.name] or option.default, asked[option.name] or option.default
    if given ~= wanted and not given:find("[$%%{]") then
      local is_about_one_node = option.name == "node-count" and (given == "1" or wanted == "1")
      sum = sum + option.weight * (is_about_one_node and 3 or 1)
    end
  end
  return sum
end

-- Returns the challenges whose options are nearest to those of a command. There may be several,
-- since 3d and 3e, for example, have the same options.
---@param line sim.TestLine
---@return string[]
local function challenges_of(line)
  local nearest, min = {}, math.huge
  for _, task in ipairs(challenges.all) do
    local asked = options_of(task.options)
    if asked.workload == line.workload then
      local far = distance(line, asked)
      if far < min then
        nearest, min = {}, far
      end
      if far == min then
        table.insert(nearest, task.name)
      end
    end
  end
  return nearest
end

-- Returns the `maelstrom test` commands of a file. A command that is commented out is included too,
-- unless the file has an active command for the same challenges.
---@param file string
---@return sim.TestLine[]
local function lines_of(file)
  local text, name = system.is_file(file) and system.read(file) or "", tree.name(file):lower()
  local lines, known = lists.matches(text:gsub("\\\r?\n", " "), "[^\r\n]+"), variables.new()
  local by_line = (name:find("makefile$") or name:find("%.mk$")) and variables.of_makefile(lines)
  local found, is_active = {}, {}
  for i, line in ipairs(lines) do
    known = by_line and by_line[i] or known
    local rest = after_command(line) or after_command(variables.expand(known, line))
    local options = rest and options_of(variables.expand(known, rest))
    if options and options.workload then
      local names, is_comment = table.concat(challenges_of(options), " "), line:find("^[%s@]*#")
      table.insert(found, { options = options, names = names, is_comment = is_comment })
      is_active[names] = is_active[names] or not is_comment
    end
    if not by_line then
      variables.assign(known, line)
    end
  end
  return lists.map(found, function(line)
    return not (line.is_comment and is_active[line.names]) and line.options or nil
  end)
end

---@param path string
---@return string # the path without its extension, and with . and .. resolved
local function plain(path)
  local parts = {}
  for part in path:gsub("([^/.])%.%w+$", "%1"):gmatch("[^/]+") do
    if part == ".." and parts[1] then
      table.remove(parts)
    elseif part ~= "." then
      table.insert(parts, part)
    end
  end
  return table.concat(parts, "/")
end

-- Returns the candidates that a command refers to. They are all one program, which may appear both
-- as source code and as a binary.
---@param line sim.TestLine
---@param folder string the folder of the file that has the command
---@param is_only boolean whether all commands in that file have the same --bin
---@param root string
---@param all sim.Candidate[]
---@return sim.Candidate[]
---@return boolean is_guess
local function programs_of(line, folder, is_only, root, all)
  local bin = line.bin or ""
  local name, places = tree.name(plain(bin)), { plain(folder .. "/" .. bin),
    plain(root .. "/" .. bin) }
  local beside = lists.filter(all, function(found) return tree.is_below(found.path, folder) end)
  local named = lists.filter(beside[1] and beside or all, function(found)
    local path = plain(found.path)
    return tree.name(path) == name or tree.name(path) == "main"
      and tree.name(tree.parent(path)) == name
      or lists.find(found.binaries, function(binary) return tree.name(plain(binary)) == name end)
  end)
  local at_path = lists.filter(all, function(found)
    return line.bin and lists.find({ found.path, table.unpack(found.binaries) }, function(path)
      return lists.contains(places, plain(path))
    end)
  end)
  local in_its_folder = lists.filter(all, function(found) -- a package that is built in place
    return line.bin and lists.contains(lists.map(places, tree.parent), plain(found.path))
  end)
  local fitting = lists.filter(beside, function(found)
    return is_only or found.workload == line.workload
  end)
  for _, group in ipairs({ named, at_path, in_its_folder, fitting }) do
    if #search.surest(group) == 1 then
      return group, group == fitting
    end
  end
  return {}, false
end

-- If --bin names a command that is installed in the project's own environment, this returns that
-- command as a candidate, and adds it to `all` if it is new.
---@param line sim.TestLine
---@param folder string the folder of the file that has the command
---@param root string
---@param all sim.Candidate[]
---@return sim.Candidate?
local function installed_program(line, folder, root, all)
  local bin = (line.bin or ""):gsub("^%./", "")
  local path = lists.find({ folder .. "/" .. bin, root .. "/" .. bin }, environments.has_command)
  if not path then
    return nil
  end
  local found = lists.find(all, function(candidate) return candidate.path == path end)
  if not found then
    found = search.installed(path)
    table.insert(all, found)
  end
  return found
end

---@param stated sim.Stated
---@param names string[] the challenges that the command may stand for
---@param found sim.Candidate the program that the command runs. If its name points to one of
---   `names`, as broadcast_3e does, only that challenge is added
---@param line sim.TestLine
local function add(stated, names, found, line)
  for _, name in ipairs(lists.contains(names, found.challenge) and { found.challenge } or names) do
    if not lists.contains(stated.challenges, name) then
      table.insert(stated.challenges, name)
    end
    stated.is_alone[name] = stated.is_alone[name] ~= false and line["node-count"] == "1"
    if line.topology and line.topology ~= "grid" and line.topology:find("^%w+$") then
      stated.topologies[name] = stated.topologies[name] or line.topology
    end
  end
end

-- Reads the commands in the comments of a program's own file. Comments are often copied from
-- another solution, so they count only against a name that does not fit their workload.
---@param found sim.Candidate
---@return sim.Stated?
local function stated_in_source(found)
  local stated = { challenges = {}, topologies = {}, is_alone = {}, file = found.path,
    is_guess = false }
  local is_script = not found.language and languages.interpreter(tree.extension(found.path))
  for _, line in ipairs(is_script and lines_of(found.path) or {}) do
    if line.workload == found.workload then
      return nil
    elseif tree.name(line.bin or "") == tree.name(found.path) then
      add(stated, challenges_of(line), found, line)
    end
  end
  return stated.challenges[1] and stated or nil
end

--- Returns the files of a folder that may have commands, such as its Makefile and its README.
---@param root string
---@return string[] paths in alphabetical order
function test_lines.files(root)
  local files = lists.filter(projects.files(root, SMALL), function(path)
    local name = tree.name(path):lower()
    return lists.find(FILES, function(pattern) return name:find(pattern) end)
      or not name:find(".", 2, true) and launch.first_line(path):find("^#!")
  end)
  table.sort(files)
  return files
end

--- Returns the challenges of each candidate that some `maelstrom test` command refers to.
---@param folder string
---@param candidates sim.Candidate[] the programs in the folder; this function appends the installed
---   programs that the commands name
---@return table<sim.Candidate, sim.Stated>
function test_lines.read(folder, candidates)
  local root, by_candidate = folder:gsub("/+$", ""), {}
  for _, file in ipairs(test_lines.files(root)) do
    local lines = lines_of(file)
    local is_only = not lists.find(lines, function(line) return line.bin ~= lines[1].bin end)
    for _, line in ipairs(lines) do
      local is_about_host = line.bin and search.is_our_host(root .. "/" .. line.bin)
      local names = is_about_host and {} or challenges_of(line)
      local installed = names[1] and installed_program(line, tree.parent(file), root, candidates)
      local programs, is_guess = { installed or nil }, false
      if names[1] and not installed then
        programs, is_guess = programs_of(line, tree.parent(file), is_only, root, candidates)
      end
      for _, found in ipairs(programs) do
        local stated = by_candidate[found]
          or { challenges = {}, topologies = {}, is_alone = {}, file = file, is_guess = true }
        by_candidate[found], stated.is_guess = stated, stated.is_guess and is_guess
        add(stated, names, found, line)
      end
    end
  end
  for _, found in ipairs(candidates) do
    by_candidate[found] = by_candidate[found] or stated_in_source(found)
  end
  return by_candidate
end

return test_lines
