--- Parses a command line according to the table of options in sim.options.table.

local command_line = require "hearsay.command_line"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local limits = require "sim.options.limits"
local lists = require "sim.base.lists"
local maelstrom = require "sim.options.maelstrom"
local option_table = require "sim.options.table"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local tree = require "sim.program.tree"
local urls = require "sim.base.urls"
local workloads = require "sim.workloads"

--- The fields of a command that the parser uses. The header of sim.commands describes the others.
---@class sim.Command
---@field name string
---@field options table[]? the options that only this command has
---@field operand {name: string}?
---@field takes_words boolean?
---@field takes_run boolean?
---@field takes_recorded boolean?
---@field takes_several boolean?
---@field swept string[]? the options that accept a list or a range, as --rate does in `compare`
---@field first_value? fun(name: string, text: string): string returns the first value of a swept
---   option's list or range
---@field first_arguments? fun(opts: sim.CommandLine): string[] returns the program's arguments,
---   with the first value of each swept parameter
---@field first_program? fun(text: string): string returns a program with the first value of each
---   list or range among its own parameters
---@field graphs_in? fun(text: string, steps: integer): string[] expands a list or a range of graphs
---@field nodes_of_runs? fun(opts: sim.CommandLine): sim.Changes? returns the nodes that a graph of
---   one of its runs names, and that its other runs get too
---@field shared_nodes? fun(): sim.Changes? the same, for the command line that is being read
---@field challenge string? the value of --challenge on that line
---@field typed string[]? the names of the options that the user typed on that line
---@field shortcut? fun(args: string[]): integer? called before the arguments are parsed. If it
---   returns an exit status, the command is done
---@field in_virtual_time boolean?
---@field prefers_virtual_time boolean?
---@field adds_faults boolean?
---@field why_unused? fun(opts: sim.CommandLine, name: string): string?
---@field presets? fun(opts: table): table<string, string|true> returns default texts for the
---   options that the user did not give

--- A parsed command line. Each of the command's own options is a field, named with underscores in
--- place of hyphens. An option that was not given has its default.
---@class sim.CommandLine
---@field run sim.Description present if the command takes the options of a run
---@field given table<string, string|true> the text of each of its own options that was given
---@field asked table<string, string|true>? the texts of the run's options as parsed, without those
---   that were inferred later, such as the nodes of a script's graph
---@field typed string[] the names of the options that the user typed, without those that the
---   command filled in, as --challenge does
---@field words string[] the command's name and its arguments; set by sim.cli.arguments
---@field operand string?
---@field args string[] parameters such as window=0.1, and the words after --
---@field parameter_count integer? how many words of `args` came before --
---@field owners table<integer, integer>? for each of those words, how many programs of `compare`
---   came before it
---@field has_bin_option boolean? whether the user named the program with --bin, as in Maelstrom
---@field several table<string, string[]>? every text given for each option that `compare` can vary,
---   such as --bin and --topology
---@field is_neutral table<string, true> the names of the options that do not affect a run
---@field notes string[] sentences for the user about what was ignored, chosen or passed on
---@field [string] any

local parser = {
  --- A command that has only the options of a run.
  ---@type sim.Command
  RUN = { name = "test", takes_run = true },
}

local append, key_of = lists.append, option_table.key

local function refuse(message, ...)
  failure.raise(format.abridge(message:format(...)))
end

-- Returns a command's options, indexed by their flags, such as --workload and -w.
local function flags_of(command)
  local flags = {}
  local ignored = command.takes_run and maelstrom.ignored or {}
  for _, option in ipairs(append(option_table.of(command), ignored)) do
    if option.name then
      flags["--" .. option.name], flags["-" .. (option.short or "")] = option, option
    end
  end
  flags["-"] = nil
  return flags
end

-- These options mean the same in different commands. `test` uses Maelstrom's name, --test-count.
local SYNONYMS = { ["--seeds"] = "--test-count", ["--test-count"] = "--seeds" }

-- Refuses an option that a command does not take, with a hint.
local function refuse_option(flag, command, commands)
  if flags_of(command)[SYNONYMS[flag]] then
    refuse("%s does not take %s; use %s to run several seeds", command.name, flag, SYNONYMS[flag])
  end
  local owners = lists.filter(commands and commands.names or {}, function(owner)
    return flags_of(commands.find(owner))[flag]
  end)
  if owners[1] then
    refuse("%s is an option of %s; %s does not take it", flag, format.join(owners, " and "),
      command.name)
  end
  local meant = command_line.nearest(flag, sorted.keys(flags_of(command)))
  refuse("unknown option %s; %s", flag, meant and "did you mean " .. meant .. "?"
    or (commands and commands.program or program.sim) .. " help " .. command.name
      .. " lists them all")
end

-- Returns a hint such as "did you mean mine.lua?" if an option's value names a Lua file but lacks
-- the extension.
---@param option table an option that takes built-in names or the user's files
---@param text string
---@return string?
local function suggest_file(option, text)
  local word = lists.find(option.many and kinds.split(text) or { text }, function(name)
    return not lists.contains(option.values or {}, name) and system.is_file(name .. ".lua")
  end)
  return word and ("did you mean %s.lua?"):format(word)
end

-- Parses an option's text, and stores the value in `opts`. For a flag, `text` is nil.
local function take_option(opts, option, text, command)
  local whole = text
  if command and command.graphs_in and option.name == "topology" and text
    and not system.exists(text) then
    for _, name in ipairs(command.graphs_in(text, opts.steps)) do
      take_option(opts, option, name)
    end
    return
  end
  if text and command and lists.contains(command.swept or {}, option.name) then
    text = command.first_value(option.name, text)
  end
  local earlier = text and opts.given[option.name]
  if earlier and option.joined_by then
    text = earlier .. option.joined_by .. text
  elseif earlier and option.adds_up then
    text = table.concat(lists.distinct(kinds.split(earlier .. "," .. text)), ",")
  elseif earlier and option.many and earlier ~= text then
    table.insert(opts.notes, format.clean(("warning: --%s %s replaces %s; to have both, join them "
      .. "with a comma"):format(option.name, text, earlier)))
  end
  ---@type any, string?
  local value, hint = not option.default, nil
  if text and not option.takes then
    refuse("--%s takes no value, got %s", option.name, text)
  elseif option.takes and not text then
    refuse("--%s needs a value: %s", option.name, option.takes)
  elseif option.ignored then
    return table.insert(opts.notes, ("--%s is ignored: %s"):format(option.name, option.ignored))
  elseif text then
    text = option.name == "bin" and maelstrom.whole_path(text) or text
    local parse = option.parse or not option.values and kinds.any_text
      or (option.many and kinds.list_of or kinds.one_of)(option.values, option.load)
    value, hint = parse(text)
    text = option.hide and option.hide(text) or text
  end
  if value == nil then
    hint = option.load and suggest_file(option, text) or hint
    refuse("--%s %s: %s", option.name, kinds.quote(text), hint)
  end
  if option.repeats then
    value = append(opts[key_of(option)] or {}, { value })
  end
  opts[key_of(option)], opts.given[option.name] = value, text or true
  if opts.several and opts.several[option.name] then
    table.insert(opts.several[option.name], option.name == "bin" and text or whole)
  end
end

-- Whether a word is a command in quotes, such as "python3 echo.py", and not a path with a space.
local function is_command(word)
  local words = word:find("%s") and not system.exists(word) and kinds.command_words(word)
  local first = words and words[1]
  return first and (system.is_file(first) or first:find("%.lua$") or tree.has_command(first))
end

-- Handles a word that is not an option: the command's operand, the script or program, or a
-- parameter such as window=0.1. If --bin already names the program, the word is passed to that
-- program as an argument, as in Maelstrom.
local function take_word(opts, word, command, bin, has_bin_option)
  local operand = command.operand
  if not has_bin_option and word:find("^nats://.*@") then -- any other message would quote it
    refuse("%s", select(2, urls.without_login(word)))
  elseif opts.merge or command.takes_words and opts.operand then
    opts.args[#opts.args + 1] = word
  elseif operand and not opts.operand then
    opts.operand = word:match("^(.-)/*$")
  elseif operand and not bin then
    refuse("unexpected word %q; expected one %s, which is %s", word, operand.name, opts.operand)
  elseif not bin then
    refuse("unexpected word %q; a program goes after --", word)
  elseif word:find("^[%a_][%w_]*=") then
    opts.args[#opts.args + 1] = word
    opts.parameter_count = #opts.args
    if opts.several then
      opts.owners[#opts.args] = #opts.several.bin
    end
  elseif has_bin_option and not opts.several then
    opts.args[#opts.args + 1] = word
    table.insert(opts.notes, ("passing %s to the program"):format(kinds.quote(word)))
  elseif opts.bin and not opts.several then
    refuse("unexpected word %q; the program is %s already, and its arguments go after --", word,
      opts.given.bin)
  elseif is_command(word) then
    take_option(opts, bin, word)
  elseif not word:find("[./]") and not system.exists(word) then
    refuse("unexpected word %q; expected a script, such as challenges/echo_1.lua", word)
  else
    local is_found = word:find("/", 1, true) or word:find("%.lua$") or word:find("^%.%.?$")
    take_option(opts, bin, kinds.quote(is_found and word or "./" .. word))
  end
end

-- Parameters usually follow all programs of `compare`, and then apply to all. If one stands between
-- two programs, each parameter applies only to the program before it.
local function assign_parameters(opts)
  local bins, owners, shared = opts.several.bin, opts.owners, {}
  if not lists.find(sorted.keys(owners), function(at)
    return owners[at] > 0 and owners[at] < #bins
  end) then
    return
  end
  for at, word in ipairs(opts.args) do
    if bins[owners[at]] then
      bins[owners[at]] = bins[owners[at]] .. " " .. kinds.quote(word)
      opts.parameter_count = opts.parameter_count - 1
    else
      table.insert(shared, word)
    end
  end
  opts.args = shared
end

-- Moves the options that define a run, such as --rate, from `opts` into the description `opts.run`.
local function describe_run(opts, command)
  maelstrom.join_nodes(opts)
  if not opts.bin and not opts.live and not opts.merge and not opts.help then
    refuse("expected a script, as in %s %s challenges/echo_1.lua", program.sim, command.name)
  end
  if opts.several and opts.bin and not opts.merge then
    assign_parameters(opts)
    opts.given.bin = command.first_program(opts.several.bin[#opts.several.bin])
    opts.bin = kinds.command_words(opts.given.bin)
  end
  local args = command.first_arguments and command.first_arguments(opts) or opts.args
  local values, given = { args = args }, {}
  for _, option in ipairs(option_table.of_run) do
    local name, key = option.name, key_of(option)
    if opts.given[name] then
      values[name], given[name] = not option.takes or opts[key], opts.given[name]
    end
    opts[key], opts.given[name] = nil, nil
  end
  opts.run = description.new(values, given)
  if given.nodes or given["node-count"] then -- otherwise sim.options.resolve chooses the nodes
    limits.check_named_nodes(opts.run)
  end
end

-- Whether an option such as --bin is among the arguments.
local function has_option(args, flag)
  for _, word in ipairs(args) do
    if word == "--" or word:match("^[^=]*") == flag then
      return word ~= "--"
    end
  end
  return false
end

-- Whether a word on a command line with --merge names a file to merge, and not a script or a
-- program.
local function is_part(word)
  if word:find("^%-") or word:find("^[%a_][%w_]*=") then
    return false
  end
  local text = system.is_file(word) and system.read_text(word)
  return word:lower():find("%.json$") or text and (text:find("^%s*[{[]") or not text:find("%S"))
end

local function parse(args, command, commands)
  local flags = flags_of(command)
  ---@type table<string, any>
  local opts = { args = {}, given = {}, notes = {}, is_neutral = {},
    several = command.takes_several and { bin = {}, topology = {} } or nil,
    owners = command.takes_several and {} or nil }
  for _, name in ipairs(command.swept or {}) do
    opts.several[name] = {}
  end
  for _, option in pairs(flags) do
    if not option.ignored then
      opts[key_of(option)] = option_table.default(option)
      opts.is_neutral[option.name] = option.is_neutral
    end
  end
  opts.has_bin_option = has_option(args, "--bin") or nil
  local rest = append({}, args)
  while rest[1] do
    local word = table.remove(rest, 1)
    if word == "--" then
      append(opts.args, rest)
      break
    elseif maelstrom.typographic(word:match("^[^=]*")) then
      refuse("%s", maelstrom.typographic(word:match("^[^=]*")))
    elseif flags["--merge"] and has_option(args, "--merge") and is_part(word) then
      table.insert(opts.args, word)
    elseif word:sub(1, 1) ~= "-" then
      take_word(opts, word, command, flags["--bin"], opts.has_bin_option)
    elseif flags["-w"] and lists.contains(workloads.names, word:match("^%-w(.*)")) then -- -wecho
      take_option(opts, flags["-w"], word:sub(3))
    else
      local flag, text = word:match("^([^=]+)=(.*)$")
      local option = flags[flag or word]
      if not option then
        refuse_option(flag or word, command, commands)
      end
      if option.takes and not text and not (rest[1] or "--"):find("^%-[%-%a]") then
        text = table.remove(rest, 1)
      end
      while text and option.takes_parameters and (rest[1] or ""):find("^[%a_][%w_]*=") do
        text = text .. " " .. kinds.quote(table.remove(rest, 1))
      end
      take_option(opts, option, text, command)
    end
  end
  if opts.merge and opts.given.bin then
    table.insert(opts.notes, ("--merge only reads files; %s does not run"):format(opts.given.bin))
  end
  opts.typed = sorted.keys(opts.given)
  local presets = command.presets and command.presets(opts) or {}
  for _, preset in ipairs(sorted.keys(presets)) do
    if not opts.given[preset] then
      local text = presets[preset]
      take_option(opts, flags["--" .. preset], text ~= true and text or nil)
    end
  end
  if command.takes_run then
    describe_run(opts, command)
  end
  return opts
end

--- Parses the arguments of a command.
---@param args string[] the words that follow the command's name
---@param command sim.Command
---@param commands table? the module sim.commands, so that a hint can name another command that has
---   a rejected option
---@return sim.CommandLine? opts
---@return string? why # one line that says what is wrong and what is allowed
function parser.parse(args, command, commands)
  local opts, why = failure.catch(parse, args, command, commands)
  return opts, why
end

--- Parses the options of a run. Unlike sim.options.describe, it does not look for the program.
---@param args string[]
---@return sim.Description? opts
---@return string? why
function parser.parse_run(args)
  local opts, why = parser.parse(args, parser.RUN)
  return opts and opts.run, why
end

return parser
