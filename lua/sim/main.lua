--- The command line of `./sim`: finds the command, parses its options and runs it.
-- @module sim.main

local arguments = require "sim.cli.arguments"
local command_line = require "hearsay.command_line"
local check_topology = require "sim.cli.topology_option"
local commands = require "sim.commands"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local memory = require "sim.cli.memory"
local output = require "sim.cli.output"
local pager = require "cli.pager"
local program = require "cli.program"
local system = require "sim.base.system"
local terminal = require "cli.terminal"

local BAD_OPTIONS = failure.BAD_OPTIONS

-- Most command lines need no help, so they do not load it.
local function help()
  return require "sim.cli.help"
end

local function print_help(guard, text)
  if not pager.show(guard.stdout:escaped(text)) then
    io.stdout:write(text)
  end
  return 0
end

-- The help of a command of ./live, which is another executable. Nil if it has none of that name.
local function live_help(name)
  local words = name and program.words("live")
  local text = words and system.run(escape.command(lists.append(words, { name, "--help" })))
  return text and text .. "\n"
end

-- The text of `./sim help`, on a command, the files of a run, a topic of the manual or any words.
local function help_on(topic, ...)
  local topics = require "sim.cli.topics"
  local is_command = topic == "node" or commands.find(topic)
  -- The first of several words may be a command by chance, as in "compare and swap".
  local is_phrase = ... ~= nil and not (...):find("^%-")
  local text = topic == nil
    and help().overview() .. (commands.topics and "\n" .. topics.list() or "")
    or topic == "format" and help().format()
    or is_command and not is_phrase and help().command(topic)
    or topic == "live" and (live_help(...) or topics.show(topic))
    or ... == nil and topics.show(topic)
    or topics.look_up(table.concat({ topic, ... }, " "))
    or is_command and help().command(topic)
    or topics.show(topic)
  if not text then
    local meant = command_line.nearest(topic,
      lists.append({ "format", "node", table.unpack(commands.names) }, topics.names()))
    failure.raise(("there is no help on %q; %s"):format(table.concat({ topic, ... }, " "),
      meant and ("did you mean %s?"):format(meant) or program.sim .. " help lists the topics"),
      BAD_OPTIONS)
  end
  return text
end

-- Explains why a word is not a command. People who know ./node often start with a script.
local function unknown(name)
  if name:find("%.lua$") then
    return ("%q is not a command; to run a script: %s test %s"):format(name, program.sim, name)
  elseif name == "analyze" then -- Jepsen's command
    return ("%q is not a command; to judge a stored run or a history.edn: %s check PATH")
      :format(name, program.sim)
  elseif name:sub(1, 1) == "-" then
    return ("expected a command before %s, as in %s test %s"):format(name, program.sim, name)
  end
  local names = lists.append({ table.unpack(commands.names) },
    lists.map(commands.other_programs or {}, function(other) return other.name end))
  return ("unknown command %q; %s"):format(name, kinds.suggest(name, names))
end

-- `parsed` gets the options of the command, for the caller to report a failure.
local function run(guard, parsed, name, ...)
  guard.stdout.has_color = terminal.has_color(1) -- until the options are known
  if not name then
    io.stderr:write(help().overview())
    return BAD_OPTIONS
  elseif (name == "--help" or name == "-h") and not ... then
    io.stdout:write(help().overview())
    return 0
  elseif name == "help" or name == "--help" or name == "-h" then
    return print_help(guard, help_on(...))
  elseif name == "--version" then
    io.stdout:write("hearsay ", command_line.node().version, "\n")
    return 0
  end
  local command = commands.find(name) or failure.raise(unknown(name), BAD_OPTIONS)
  local status = command.shortcut and command.shortcut({ ... })
  if status then
    return status
  end
  local args = { ... }
  local function read()
    local read_line = arguments.read(args, name, function(line)
      parsed.opts = line
      if (line.junit or line.markdown) and not line.help then
        require("sim.ci").write_unfinished(line, name)
      end
    end)
    check_topology(read_line)
    return read_line
  end
  local opts
  if command.follows_saves then
    opts = require("sim.cli.repair").await(read)
  else
    opts = read()
  end
  if not opts then -- Ctrl-C, with which such a command always ends
    return 0
  end
  for _, note in ipairs(opts.notes) do
    io.stderr:write("hearsay: ", note, "\n")
  end
  guard.stdout.has_color = terminal.has_color(1, opts.color)
  if opts.help then
    return print_help(guard, help().brief(name))
  end
  return failure.need(memory.call(command.main, opts, command.memory))
end

-- Shortens the lines of an error that quote a huge input. An indented line stays whole, since it
-- may be a command to type.
local function abridged(message)
  return (message:gsub("[^\n]+", function(line)
    return line:find("^ ") and line or format.abridge(line)
  end))
end

--- Takes the name of a command and its arguments, runs it, and returns the exit status.
return function(...)
  local guard <close> = output.guard()
  local parsed = {}
  local status, message, failed_status = failure.catch(function(...)
    local status = run(guard, parsed, ...)
    io.stdout:flush()
    return status
  end, ...)
  if not status and message ~= "" then
    message = abridged(tostring(message))
    io.stderr:write("hearsay: ", message, "\n")
    if parsed.opts and (parsed.opts.junit or parsed.opts.markdown) then
      failure.catch(require("sim.ci").write_problem, parsed.opts, (...), message)
    end
  end
  if message == "interrupted" then -- also where only the message was passed on, as in a build
    return failure.INTERRUPTED
  end
  return status or failed_status or failure.COULD_NOT_RUN
end
