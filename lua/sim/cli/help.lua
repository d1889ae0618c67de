--- The help of ./sim, of its commands and of ./node.
-- @module sim.cli.help

local commands = require "sim.commands"
local files = require "sim.store.files"
local format = require "sim.show.format"
local node = require "sim.cli.node"
local options = require "sim.cli.options"

local WIDTH, FILE = 80, 20 -- columns of a line, and of a file name

local help = {}

-- Adds a name, and a text that is wrapped and indented to a column.
local function row(out, name, text, column)
  for i, line in ipairs(format.wrap(text, WIDTH - column)) do
    out[#out + 1] = format.pad(i == 1 and name or "", column) .. line
  end
end

-- Adds example commands with comments. Lines break before options, so that they can be copied.
local function examples(out, program, list)
  for _, example in ipairs(list) do
    out[#out + 1] = "  # " .. example[1]
    for _, line in ipairs(format.shell_lines(program .. " " .. example[2], WIDTH - 2)) do
      out[#out + 1] = "  " .. line
    end
  end
end

-- Builds a help text. `command` is empty or begins with a space, `about` is a table as in
-- sim.commands, and `list` has the options.
local function page(program, command, about, list)
  local out = {}
  for i, form in ipairs(about.usage) do
    out[i] = (i == 1 and "Usage: " or "       ") .. program .. command .. " " .. form
  end
  for _, text in ipairs(about.about) do
    out[#out + 1] = ""
    row(out, "", text, 0)
  end
  out[#out + 1] = "\nExamples:"
  examples(out, program, about.examples)
  local column = 0
  for _, option in ipairs(list) do
    column = math.max(column, option.name and #option.name + #(option.takes or "") + 11 or 0)
  end
  for _, option in ipairs(list) do
    if option.title then
      out[#out + 1] = "\n" .. option.title .. ":"
    else
      local default = option.shown or option.takes and option.default
      row(out, (option.short and "  -" .. option.short .. ", --" or "      --") .. option.name
        .. (option.takes and (option.optional and "[=%s]" or " %s"):format(option.takes) or ""),
        option.help .. (default and (" (default: %s)"):format(default) or ""), column)
    end
  end
  out[#out + 1] = ""
  row(out, "", "Exit status: " .. about.status .. ".", 0)
  return table.concat(out, "\n") .. "\n"
end

--- The text of `./sim COMMAND --help`, or of `./node --help` for "node".
function help.command(name)
  local command = commands.find(name)
  return command and page(commands.program, " " .. name, command, options.of(name))
    or page("./node", "", node, node.options)
end

--- The text of `./sim --help`, which fits on a terminal of 24 lines.
function help.overview()
  local program, first = commands.program, {}
  local out = { "Usage: " .. program .. " COMMAND [OPTIONS]", commands.purpose, "", "Commands:" }
  for _, name in ipairs(commands.names) do
    row(out, "  " .. name, commands.find(name).summary, 14)
  end
  out[#out + 1] = "\nTo begin:"
  for i, name in ipairs(commands.first) do
    first[i] = commands.find(name).examples[1]
  end
  examples(out, program, first)
  out[#out + 1] = "\n" .. commands.more
  return table.concat(out, "\n") .. "\n"
end

--- The text of `./sim help format`: the files of a run.
function help.format()
  local out = {}
  row(out, "", "Each run of ./sim test writes a folder, store/WORKLOAD/TIME; store/latest is a "
    .. "link to the newest. The files in it:", 0)
  for _, file in ipairs(files) do
    out[#out + 1] = ""
    row(out, file.name, file.about, FILE)
    for _, field in ipairs(file.fields or {}) do
      row(out, "  " .. field[1], field[2], FILE)
    end
  end
  return table.concat(out, "\n") .. "\n"
end

return help
