--- Reads the arguments of a command, and finds the program that they name.

local commands = require "sim.commands"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local limits = require "sim.options.limits"
local lists = require "sim.base.lists"
local option_table = require "sim.options.table"
local options = require "sim.options"
local ours = require "cli.program"
local parser = require "sim.options.parser"
local program = require "sim.program"

local arguments = {}

-- Builds the project in a folder that is given as the program, if the user wants that.
---@param opts sim.CommandLine
---@param words string[] the command's name and its arguments
local function build_project(opts, words)
  local bin = (opts.run or opts).bin
  local folder = bin and program.locate(bin[1], bin[2] ~= nil)
  if folder and program.is_folder(folder) then
    local at = 1
    while words[at] and words[at] ~= "--" do
      at = at + 1
    end
    table.insert(words, at, "--build")
    local own_build = require "sim.program.own_build"
    lists.append(opts.notes,
      own_build.prepare(folder, opts.build == true, ours.sim .. " " .. escape.command(words)))
  elseif opts.build then
    table.insert(opts.notes, "--build is ignored: it needs the folder of a project")
  end
end

-- The place of the first word that is neither an option nor the value of one.
---@param args string[]
---@param command sim.Command
---@return integer?
local function place_of_operand(args, command)
  local all, at = option_table.of(command), 1
  while args[at] and args[at] ~= "--" and not args[at]:find("^%-%-bin%f[=\0]") do
    local word = args[at]
    if not word:find("^%-") then
      return at
    end
    local option = lists.find(all, function(one)
      return one.name and word == "--" .. one.name or one.short and word == "-" .. one.short
    end)
    at = at + (option and option.takes and 2 or 1)
  end
  return nil
end

--- Raises a failure if they are wrong.
---@param args string[] what follows the name of the command
---@param name string
---@param on_parsed? fun(opts: sim.CommandLine) called before the program is looked for
---@return sim.CommandLine
function arguments.read(args, name, on_parsed)
  local command = assert(commands.find(name))
  local at = command.takes_recorded and place_of_operand(args, command)
  local recorded = at and require("sim.store.recorded").read(args[at])
  if recorded then
    args = lists.append(lists.append({}, args), recorded.arguments)
    table.remove(args, at)
  end
  local opts, why = parser.parse(args, command, commands)
  opts = failure.need(opts, why, failure.BAD_OPTIONS)
  opts.recorded = recorded
  if on_parsed then
    on_parsed(opts)
  end
  if opts.help or opts.merge then
    return opts
  end
  build_project(opts, { name, table.unpack(args) })
  if opts.run then
    local run, notes = options.resolve(opts.run,
      setmetatable({ challenge = opts.challenge }, { __index = command }))
    opts.asked, opts.run = opts.run.given, run
    lists.append(opts.notes, notes)
    limits.check_seeds(run, opts.seeds or opts.test_count or 1)
    limits.check_encoding(opts.given)
  end
  return opts
end

return arguments
