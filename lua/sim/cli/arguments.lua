--- Reads the arguments of a command, and finds the program that they name.

local commands = require "sim.commands"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local fitting_challenges = require "sim.cli.fitting_challenges"
local limits = require "sim.options.limits"
local lists = require "sim.base.lists"
local options = require "sim.options"
local ours = require "cli.program"
local parser = require "sim.options.parser"
local program = require "sim.program"
local unused = require "sim.options.unused"

local arguments = {}

-- Returns a command's words with more options inserted before any "--".
---@param words string[]
---@param ... string
---@return string[]
local function with_options(words, ...)
  local at = 1
  while words[at] and words[at] ~= "--" do
    at = at + 1
  end
  return lists.append(lists.append({ table.unpack(words, 1, at - 1) }, { ... }),
    { table.unpack(words, at) })
end

-- If the user named a project's folder as the program, this runs the project's own build. It does
-- so only if --build is given or the user agrees.
---@param opts sim.CommandLine
---@param words string[] the command's name and its arguments
local function build_project(opts, words)
  local bin = (opts.run or opts).bin
  local folder = bin and program.locate(bin[1], bin[2] ~= nil)
  if folder and program.is_folder(folder) then
    local own_build = require "sim.program.own_build"
    lists.append(opts.notes, own_build.prepare(folder, opts.build == true,
      ours.sim .. " " .. escape.command(with_options(words, "--build"))))
  elseif opts.build then
    table.insert(opts.notes, "--build is ignored: it needs the folder of a project")
  end
end

-- Refuses a value such as `--nodes 5`, which names one node "5". Users expect five nodes, because
-- `nodes = 5` is a count in a unit test, and one node passes where five would fail.
---@param opts sim.CommandLine
local function refuse_count_as_name(opts)
  local run = opts.run
  local count = run and lists.contains(opts.typed, "nodes") and not run.given["node-count"]
    and tostring(run.given.nodes):match("^%d+$")
  if count then
    failure.raise(("--nodes takes the ids of the nodes; for a number of nodes, use --node-count "
      .. "%s. For one node with this id, use --node %s"):format(count, count), failure.BAD_OPTIONS)
  end
end

--- Parses a command's arguments, and finds its program. Raises a failure if the arguments are
--- wrong.
---@param args string[] the words that follow the name of the command
---@param name string
---@param on_parsed? fun(opts: sim.CommandLine) called before the program is looked for
---@return sim.CommandLine
function arguments.read(args, name, on_parsed)
  local command = assert(commands.find(name))
  local words, recorded = { name, table.unpack(args) }, nil
  if command.takes_recorded then
    recorded, args, command = require("sim.cli.stored_options").find(args, command)
  end
  local opts, why = parser.parse(args, command, commands)
  opts = failure.need(opts, why, failure.BAD_OPTIONS)
  opts.recorded, opts.words = recorded, words
  if on_parsed then
    on_parsed(opts)
  end
  if opts.help then
    return opts
  elseif not opts.merge then
    refuse_count_as_name(opts)
    build_project(opts, words)
  end
  if opts.run and not opts.merge then
    opts.asked = opts.run.given
    local run, notes = options.resolve(opts.run, setmetatable({
      challenge = opts.challenge, typed = opts.typed,
      shared_nodes = command.nodes_of_runs and function() return command.nodes_of_runs(opts) end,
    }, { __index = command }))
    opts.run = run
    lists.append(opts.notes, notes)
    limits.check_seeds(run, opts.seeds or opts.test_count or 1)
    limits.check_encoding(opts.given)
    fitting_challenges(run, function(...) return with_options(words, ...) end)
  end
  lists.append(opts.notes, unused.of(opts, command))
  return opts
end

return arguments
