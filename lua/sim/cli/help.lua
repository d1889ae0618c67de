--- The help of ./sim, of its commands and of ./node.
-- @module sim.cli.help

local commands = require "sim.commands"
local files = require "sim.store.files"
local lists = require "sim.base.lists"
local node = require "cli.node"
local options = require "sim.options.table"
local program = require "cli.program"
local usage = require "cli.usage"

local FILE = 20 -- columns of a file name
local COMMAND = 14 -- of a command's name
local WAY = 19 -- and of what a way in is for
local INDENT = 4 -- of the text below an option
local EXAMPLES = 3 -- in a brief help

local help = {}

--- The text of `./sim help COMMAND`, with all options, or of `./node --help` for "node".
function help.command(name)
  local command = commands.find(name)
  if not command then
    return node.help()
  end
  local topic = (commands.topics or {})[name]
  return usage.page(commands.program, " " .. name, command, options.of(command))
    .. (topic and ("\nThe manual: %s help %s\n"):format(program.sim, topic) or "")
end

-- An option with its brief help, or else the first sentence of its help.
local function shortened(option)
  return setmetatable({ help = option.brief or option.help:match("^(.-%l)%. ") },
    { __index = option })
end

--- The text of `./sim COMMAND --help`. If the command has many options, it shows the common ones.
function help.brief(name)
  local command, common = commands.find(name), (commands.common or {})[name]
  if not common then
    return help.command(name)
  end
  local all = lists.filter(options.of(command), function(option) return option.name end)
  local list = { { title = "Common options" } }
  for _, wanted in ipairs(common) do
    local option = lists.filter(all, function(option) return option.name == wanted end)[1]
    table.insert(list, shortened(assert(option, wanted)))
  end
  local about = { usage = command.usage, about = { command.about[1] }, status = command.status,
    examples = { table.unpack(command.examples, 1, math.min(EXAMPLES, #command.examples)) } }
  return usage.page(commands.program, " " .. name, about, list)
    .. ("\nAll %d options: %s help %s\nThe manual: %s help %s\n"):format(#all, commands.program,
      name, program.sim, commands.topics[name])
end

--- Explains an option such as `--rate`, `rate` or `-w`. Returns a text for each of its meanings,
-- with the commands in which it has that one.
function help.option(word)
  local function is_meant(option)
    return option.name == word:gsub("^%-%-", "") or option.short and word == "-" .. option.short
  end
  local texts, users = {}, {}
  local names = lists.append(commands.find("node") and {} or { "node" }, commands.names)
  for _, name in ipairs(names) do
    local command = commands.find(name)
    local option = lists.find(command and options.of(command) or node.options, is_meant)
    if option then
      local form, meaning = usage.option(option)
      local out = { form }
      usage.row(out, "", meaning, INDENT)
      local text = table.concat(out, "\n")
      if not users[text] then
        table.insert(texts, text)
      end
      lists.add(users, text, name)
    end
  end
  return lists.map(texts, function(text)
    local out = { text }
    usage.row(out, "", "For: " .. table.concat(users[text], ", "), INDENT)
    return table.concat(out, "\n") .. "\n"
  end)
end

--- The text of `./sim --help`, which fits on a terminal of 24 lines.
function help.overview()
  local first = {}
  local forms = "Usage: %s COMMAND [OPTIONS], or %s help [COMMAND]"
  local out = { forms:format(commands.program, commands.program), commands.purpose }
  for _, way in ipairs(commands.ways or {}) do
    usage.row(out, way[1], way[2], WAY)
  end
  out[#out + 1] = commands.ways and "Commands:" or "\nCommands:" -- to fit into 24 rows
  for _, name in ipairs(commands.names) do
    usage.row(out, "  " .. name, commands.find(name).summary, COMMAND)
  end
  for _, other in ipairs(commands.other_programs or {}) do
    usage.row(out, "  " .. other.name, other.summary, COMMAND)
  end
  out[#out + 1] = commands.first and "\nTo begin:"
  for i, name in ipairs(commands.first or {}) do
    first[i] = commands.find(name).examples[1]
  end
  usage.examples(out, commands.program, first)
  if commands.more then
    out[#out + 1] = "\n" .. commands.more
  end
  return table.concat(out, "\n") .. "\n"
end

--- The text of `./sim help format`: the files of a run.
function help.format()
  local out = {}
  usage.row(out, "", "Each run of " .. program.sim .. " test writes a folder, "
    .. "store/WORKLOAD/TIME; store/latest is a link to the newest. The files in it:", 0)
  for _, file in ipairs(files) do
    out[#out + 1] = ""
    usage.row(out, file.name, file.about, FILE)
    for _, field in ipairs(file.fields or {}) do
      usage.row(out, "  " .. field[1], field[2], FILE)
    end
  end
  return table.concat(out, "\n") .. "\n"
end

return help
