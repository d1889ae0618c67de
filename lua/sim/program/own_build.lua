--- Runs the build system of a user's project. A build executes the project's code, so the user must
--- ask for it, either with --build or by answering a prompt in a terminal.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local projects = require "sim.program.find.projects"
local search = require "sim.program.find.search"
local tree = require "sim.program.tree"

local SHOWN = 3 -- the most commands or problems that a message lists

local own_build = {}

---@param list sim.Project[]
---@return string
local function commands(list)
  return format.clean(format.list(list, SHOWN, projects.command, "; "))
end

---@param list sim.Project[]
---@return boolean
local function is_accepted(list)
  if not (machine.is_terminal(0) and machine.is_terminal(2)) then
    return false
  end
  io.stderr:write(("Nothing is built yet. Run %s now? [y/N] "):format(commands(list)))
  return (io.read() or ""):find("^%s*[Yy]") ~= nil
end

-- Builds projects, and sends their output to stderr. Returns the error messages.
---@param list sim.Project[]
---@return string[]
local function run(list)
  local problems = {}
  for _, project in ipairs(list) do
    local command, tool = projects.command(project), project.command:match("^%S+")
    local problem
    if not tree.has_command(tool) then
      problem = ("the build needs %s, which is not installed"):format(tool)
    else
      io.stderr:write("building: ", format.clean(command), "\n")
      local is_built, how = os.execute(("exec </dev/null >&2\n%s"):format(command))
      failure.need(how ~= "signal", "interrupted", failure.INTERRUPTED)
      interrupts.raise_if_pending()
      problem = not is_built and "the build failed: " .. format.clean(command) or nil
    end
    if problem and not lists.contains(problems, problem) then
      table.insert(problems, problem)
    end
  end
  return problems
end

-- Whether a folder has a program that is probably a node rather than a helper script.
---@param folder string
---@return boolean
local function has_node(folder)
  return lists.filter(search.programs(folder), search.is_likely)[1] ~= nil
end

---@param folder string
---@param list sim.Project[]
---@return string[] notes
local function build(folder, list)
  local problems = run(list)
  local nodes = lists.filter(search.programs(folder), function(found)
    return search.is_likely(found) and not (problems[1] and search.is_guess(found))
  end)
  failure.need(nodes[1], problems[1] and format.list(problems, SHOWN, tostring, "; ")
    or ("the build (%s) made no program that we can find in %s. Give the file or the command that "
      .. "starts a node"):format(commands(list), kinds.quote(folder)), failure.BAD_OPTIONS)
  return problems
end

--- Builds the projects in a folder if the user passed --build or agrees at a prompt. Raises a
--- failure if the folder needs a build and the user declines, or if the build produces no node.
---@param folder string
---@param is_asked boolean true if the user passed --build
---@param command string the user's command with --build added, to suggest in a message
---@return string[] # the notes to show to the user
function own_build.prepare(folder, is_asked, command)
  local root = folder:gsub("/+$", "")
  local all = projects.find(root, projects.files(root))
  if is_asked then
    return all[1] and build(folder, all) or {}
  end
  local unbuilt = lists.filter(all, function(project) return not project.programs[1] end)
  if unbuilt[1] and not has_node(folder) then
    failure.need(is_accepted(unbuilt), ("%s has no program yet. This command runs its build (%s), "
      .. "and then continues:\n  %s"):format(kinds.quote(folder), commands(unbuilt), command),
      failure.BAD_OPTIONS)
    return build(folder, unbuilt)
  end
  local passed_over = lists.filter(unbuilt, function(project)
    return not project.tool.is_general and not has_node(project.folder)
  end)
  if passed_over[1] then
    return { ("some projects are not built; --build runs %s"):format(commands(passed_over)) }
  end
  return {}
end

return own_build
