-- Turns what the user named into a command that starts a node. The user may name a program, a
-- script, source code, or a repository with many programs.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local tree = require "sim.program.tree"

local LISTED = 20 -- the most commands that a list of choices shows

---@class sim.Program
---@field words string[] the command; for WebAssembly the .wasm file and its arguments
---@field is_wasm boolean
---@field source string? the source path, if Hearsay built the program
---@field why_native string? the reason why the source was not built for WebAssembly
---@field note string? a remark about the program for the user
---@field caveat string? a warning that the program is older than its source

local program = {}

-- Whether a word names a file or folder, and not a command on the PATH.
local function is_path(word)
  return word:find("/", 1, true) ~= nil or word == "." or word == ".."
end

--- Resolves the first word of a command to a path. A name in the current folder takes priority over
--- PATH, except that a folder `ruby` does not hide the command "ruby echo.rb".
---@param word string
---@param has_arguments boolean
---@return string # the path, or the unchanged word if it must be looked up in PATH
function program.locate(word, has_arguments)
  if word:find("^~/") and os.getenv("HOME") and not system.exists(word) then
    return os.getenv("HOME") .. word:sub(2)
  elseif is_path(word) then
    return word
  end
  local is_here = system.is_file(word)
    or system.is_folder(word) and not (has_arguments and tree.has_command(word))
  return is_here and "./" .. word or word
end

--- Whether a path is a folder, and not a command on the PATH.
---@param path string a result of program.locate
---@return boolean
function program.is_folder(path)
  return is_path(path) and system.is_folder(path)
end

--- Returns whether a path is a folder in which we must search for programs. That is false if the
--- folder itself is the source of one program that we will build.
---@param path string a result of program.locate
---@return boolean
function program.is_repository(path)
  if not program.is_folder(path) then
    return false
  end
  local build, projects = require "sim.program.build", require "sim.program.find.projects"
  return not build.is_source(path) or build.is_guess(path) and projects.has_built(path)
end

-- Returns the error message that lists the best candidates, each as a command to run.
local function choices(folder, wanted, all, best, command_for)
  local goal = wanted.challenge and "challenge " .. wanted.challenge or wanted.workload
  local related = require("sim.program.find.search").best(all, wanted.workload)
  local listed = best[1] and best or related[1] and related or all
  local lines = lists.map(listed, function(found)
    return format.clean(command_for(found))
  end, LISTED)
  lines[#lines + 1] = #listed > LISTED and ("and %d more"):format(#listed - LISTED) or nil
  local problem = not goal and "several programs"
    or (best[1] and "several programs for " or "no program that is named after ") .. goal
  return ("%s has %s. Choose one:\n  %s"):format(kinds.quote(folder), problem,
    table.concat(lines, "\n  "))
end

--- Picks the program in a repository whose name matches the wanted workload or challenge. If there
--- is no single best program, it raises a failure that lists the candidates as commands.
---@param folder string
---@param wanted {workload: string?, challenge: string?}
---@param command_for fun(candidate: sim.Candidate): string
---@return string path
function program.choose(folder, wanted, command_for)
  local search = require "sim.program.find.search"
  local all = search.programs(folder)
  failure.need(all[1], search.advice(folder), failure.BAD_OPTIONS)
  local best = search.best(all, wanted.workload, wanted.challenge)
  local surest = search.surest(all)
  local is_only = #surest == 1 and not (surest[1].workload and wanted.workload)
  local chosen = #best == 1 and best[1] or not best[1] and is_only and surest[1]
  return require("sim.program.find.origins").runnable(failure.need(chosen,
    not chosen and choices(folder, wanted, all, best, command_for), failure.BAD_OPTIONS))
end

--- Finds how to start a program, and builds it if it is source code. Raises a failure that says
--- what to type if it cannot start.
---@param words string[] the program, as program.locate resolved it, and its arguments
---@param target sim.Target the target to build source code for
---@param more string[] the arguments after "--", which the caller adds to the words
---@return sim.Program
function program.prepare(words, target, more)
  local build, launch = require "sim.program.build", require "sim.program.launch"
  local path, arguments = words[1], { table.unpack(words, 2) }
  if not is_path(path) then
    return { words = words, is_wasm = false }
  elseif not system.exists(path) then
    failure.raise(("--bin %s: there is no such program%s"):format(path,
      path:find("^/") and "" or " in " .. (system.run("pwd") or "this folder")))
  elseif build.is_source(path) then
    local built = build.program(path, target)
    return { words = lists.append({ built.path }, arguments), is_wasm = built.is_wasm,
      source = path, why_native = built.why_native }
  elseif path:find("%.wasm$") then
    return { words = words, is_wasm = true }
  end
  local command, note = launch.command(path)
  local is_interpreter = lists.find(lists.append(lists.append({}, arguments), more), function(word)
    return require("sim.program.languages").interpreter(tree.extension(word))
  end)
  return { words = lists.append(command, arguments), is_wasm = false, note = note,
    caveat = not is_interpreter and require("sim.program.find.age").caveat(path) or nil }
end

return program
